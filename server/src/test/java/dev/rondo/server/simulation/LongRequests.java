package dev.rondo.server.simulation;

import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.network.transport.OpenParts;
import dev.rondo.cluster.simulation.SimNode;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Breaks the connection of a request that may have been lost. The simulated network loses single
 * messages, where TCP delivers them or breaks its connection. While nothing is lost, a request may
 * take as long as it needs.
 */
final class LongRequests {
  private static final int SILENCE_MILLIS = 2200;

  private final SimNode machine;
  private final Consumer<NodeAddress> breakConnection;

  /** The open requests that have no deadline to speak of. */
  private final Map<Long, OpenParts> awaited = new HashMap<>();

  LongRequests(SimNode machine, Consumer<NodeAddress> breakConnection) {
    this.machine = machine;
    this.breakConnection = breakConnection;
  }

  void sent(NodeAddress to, Message message) {
    if (message instanceof Message.Timed timed && timed.timeoutMillis() > SILENCE_MILLIS) {
      watch(timed, to, machine.lostMessages());
      awaited.put(timed.id(), new OpenParts(timed));
    }
  }

  void received(Message.Reply reply) {
    OpenParts open = awaited.get(reply.id());
    if (open != null && open.end(reply.parts()) > 0 && open.isEmpty()) {
      awaited.remove(reply.id());
    }
  }

  void clear() {
    awaited.clear();
  }

  private void watch(Message.Timed request, NodeAddress to, long lostBefore) {
    var _ = machine.scheduler().schedule(SILENCE_MILLIS, () -> check(request, to, lostBefore));
  }

  private void check(Message.Timed request, NodeAddress to, long lostBefore) {
    if (machine.lostMessages() == lostBefore && awaited.containsKey(request.id())) {
      watch(request, to, lostBefore);
    } else if (awaited.remove(request.id()) != null) {
      breakConnection.accept(to);
    }
  }
}
