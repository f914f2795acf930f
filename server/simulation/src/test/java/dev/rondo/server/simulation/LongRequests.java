package dev.rondo.server.simulation;

import dev.rondo.cluster.data.replication.BatchCodec;
import dev.rondo.cluster.network.transport.ForwardMessages;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.network.transport.OpenParts;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.simulation.SimNode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

  /** The id of the request and the position of each forwarded command that has its reply. */
  private final Set<List<Long>> answered = new HashSet<>();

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

  void received(Message message) {
    switch (message) {
      case ForwardMessages.ForwardBatchReply some ->
          some.replies().forEach(each -> endCommand(some.id(), each.id()));
      case Message.Reply reply -> end(reply.id(), reply.parts());
      default -> {}
    }
  }

  /**
   * Notes this node's reply to a request. A record may carry the reply to a forwarded command,
   * which counts only if this node stores that record.
   */
  void replied(Message request, Message.Reply reply) {
    if (!awaited.isEmpty()
        && request instanceof WriteMessages.Batch batch
        && reply instanceof WriteMessages.BatchReply confirmation) {
      List<BatchCodec.Item> items = BatchCodec.decode(batch);
      Message.Status[] statuses = BatchCodec.decode(confirmation, items.size());
      for (int i = 0; i < statuses.length; i++) {
        var carried = items.get(i).reply();
        if (carried != null && statuses[i] == Message.Status.OK) {
          endCommand(carried.batchId(), carried.index());
        }
      }
    }
  }

  private void endCommand(long id, long index) {
    if (awaited.containsKey(id) && answered.add(List.of(id, index))) {
      end(id, 1);
    }
  }

  private void end(long id, int parts) {
    OpenParts open = awaited.get(id);
    if (open != null && open.end(parts) > 0 && open.isEmpty()) {
      awaited.remove(id);
    }
  }

  void clear() {
    awaited.clear();
    answered.clear();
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
