package dev.rondo.server.routing;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.coordinator.ClusterState;
import dev.rondo.cluster.coordinator.Forwarder;
import dev.rondo.storage.Completion;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The setting {@code notify-keyspace-events}, which must be equal on all nodes: a client sets it on
 * its own node but expects events for all keys. CONFIG SET sends it to every live node, and to
 * others when they are live again; the latest one wins. Until then, each node uses its config file.
 * Thread-safe.
 */
public final class SharedEventSetting {
  private static final Logger LOG = LoggerFactory.getLogger(SharedEventSetting.class);

  private final ClusterState state;
  private final Forwarder forwarder;
  private final LongSupplier nextTime;
  private final Consumer<String> apply;
  private String setting = "";
  private long setAt;
  private Set<NodeId> notified = Set.of();

  /**
   * @param nextTime a hybrid time later than all that this node knows of
   * @param apply changes this node's own setting
   */
  public SharedEventSetting(
      ClusterState state, Forwarder forwarder, LongSupplier nextTime, Consumer<String> apply) {
    this.state = state;
    this.forwarder = forwarder;
    this.nextTime = nextTime;
    this.apply = apply;
  }

  /**
   * Sends the other nodes a value that a client has already set on this node.
   *
   * @param done runs when all live nodes have received it, or failed
   */
  public void set(String text, Runnable done) {
    List<NodeId> others = state.liveOthers();
    long time = note(text, others);
    if (others.isEmpty()) {
      done.run();
      return;
    }
    AtomicInteger missing = new AtomicInteger(others.size());
    Runnable heard =
        () -> {
          if (missing.decrementAndGet() == 0) {
            done.run();
          }
        };
    others.forEach(node -> send(node, text, time, heard));
  }

  /** Records and returns the time of the change, which is later than that of any received one. */
  private synchronized long note(String text, List<NodeId> others) {
    setting = text;
    setAt = Math.max(nextTime.getAsLong(), setAt + 1);
    notified = new HashSet<>(others);
    return setAt;
  }

  private void send(NodeId node, String text, long time, Runnable heard) {
    forwarder.forward(
        node,
        ForwardCodec.encode(new ForwardRequest.EventSetting(text, time)),
        new Completion<>() {
          @Override
          public void success(byte[] nothing) {
            heard.run();
          }

          @Override
          public void failure(Throwable cause) {
            LOG.debug("node {} may have missed which events are wanted", node, cause);
            forget(node);
            heard.run();
          }
        });
  }

  private synchronized void forget(NodeId node) {
    notified.remove(node);
  }

  /** Another node sends its setting. */
  void heard(String text, long time) {
    synchronized (this) {
      if (time <= setAt) {
        return;
      }
      setting = text;
      setAt = time;
    }
    apply.accept(text);
  }

  /** Sends the setting to nodes that are live again; called several times a second. */
  public void tick() {
    Set<NodeId> live = new HashSet<>(state.liveOthers());
    Set<NodeId> fresh;
    String text;
    long time;
    synchronized (this) {
      if (setAt == 0 || live.equals(notified)) {
        return;
      }
      fresh = new HashSet<>(live);
      fresh.removeAll(notified);
      notified = live;
      text = setting;
      time = setAt;
    }
    fresh.forEach(node -> send(node, text, time, () -> {}));
  }
}
