package dev.rondo.server.routing;

import dev.rondo.cluster.NodeId;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The setting {@code notify-keyspace-events}, which must be equal on all nodes: a client sets it on
 * its own node but expects events for all keys. CONFIG SET sends it to every live node, and to
 * others when they are live again; the latest one wins. Until then, each node uses its config file.
 * Thread-safe.
 */
public final class SharedEventSetting implements RequestHandlers.Feature {

  private final Peers peers;
  private final LongSupplier nextTime;
  private final Consumer<String> apply;
  private String setting = "";
  private long setAt;
  private Set<NodeId> notified = Set.of();

  /**
   * @param nextTime a hybrid time later than all that this node knows of
   * @param apply changes this node's own setting
   */
  public SharedEventSetting(Peers peers, LongSupplier nextTime, Consumer<String> apply) {
    this.peers = peers;
    this.nextTime = nextTime;
    this.apply = apply;
  }

  /**
   * Sends the other nodes a value that a client has already set on this node.
   *
   * @param done runs when all live nodes have received it, or failed
   */
  public void set(String text, Runnable done) {
    List<NodeId> others = peers.state().liveOthers();
    send(others, text, note(text, others), done);
  }

  /** Records and returns the time of the change, which is later than that of any received one. */
  private synchronized long note(String text, List<NodeId> others) {
    setting = text;
    setAt = Math.max(nextTime.getAsLong(), setAt + 1);
    notified = new HashSet<>(others);
    return setAt;
  }

  private void send(Collection<NodeId> nodes, String text, long time, Runnable done) {
    peers.tell(
        nodes,
        new ForwardRequest.EventSetting(text, time),
        missed -> {
          forget(missed);
          done.run();
        });
  }

  private synchronized void forget(Set<NodeId> nodes) {
    notified.removeAll(nodes);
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
    Set<NodeId> live = new HashSet<>(peers.state().liveOthers());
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
    send(fresh, text, time, () -> {});
  }

  @Override
  public void addHandlers(RequestHandlers table) {
    table.notice(ForwardRequest.EventSetting.class, m -> heard(m.setting(), m.time()));
  }
}
