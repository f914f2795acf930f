package dev.rondo.cluster.repair.recovery;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.network.peer.ReplyCallback;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.transport.ClockMessages;
import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.network.transport.Contact;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.network.transport.Transport;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Finds out whether a twin runs at the address at which this node's directory was last used:
 * another process with the same id. It runs before any gossip, which would draw the twin's traffic
 * to this node.
 */
public record TwinCheck(
    NodeId self, Transport transport, Requests requests, Timers timers, Scheduler scheduler) {
  /** How long a node that has moved waits if its former address is silent. */
  private static final int PATIENCE_MILLIS = 1500;

  /**
   * Asks at an address.
   *
   * @param done receives whether a twin runs there
   */
  public void run(NodeAddress former, Consumer<Boolean> done) {
    AtomicBoolean isDecided = new AtomicBoolean();
    Runnable decide =
        () -> {
          if (!isDecided.getAndSet(true)) {
            Contact contact = transport.contact(former);
            done.accept(contact != null && contact.isTwin());
          }
        };
    var _ = scheduler.schedule(PATIENCE_MILLIS, decide);
    // any request will do: the handshake before it tells who is there
    requests.send(
        self,
        former,
        ConnectionClass.GOSSIP,
        timers.deadlineIn(PATIENCE_MILLIS),
        ClockMessages.Clock::new,
        new ReplyCallback<>(ClockMessages.ClockReply.class, Completions.always(decide)));
  }
}
