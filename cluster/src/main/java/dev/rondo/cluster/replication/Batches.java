package dev.rondo.cluster.replication;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.peer.Requests;
import dev.rondo.cluster.transport.ConnectionClass;
import dev.rondo.cluster.transport.Message;
import dev.rondo.cluster.transport.Message.Status;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects records, and sends them to each replica as one {@link Message.Batch}. Its reply confirms
 * them all. A record that would delay the others travels alone. Not thread-safe.
 */
public final class Batches {

  private final ClusterState state;
  private final Requests requests;
  private final ReplicaClient client;
  private final Map<NodeId, Batch> open = new LinkedHashMap<>();
  private List<Outgoing> lastGroups = List.of();
  private byte[] lastRecords = {};

  public Batches(ClusterState state, Requests requests, ReplicaClient client) {
    this.state = state;
    this.requests = requests;
    this.client = client;
  }

  /** Adds records for a replica; they leave with {@link #send} at the latest. */
  public void add(NodeId node, Outgoing group) {
    Batch batch = open.get(node);
    if (batch != null && batch.tryAdd(group)) {
      return;
    }
    if (batch != null) {
      open.remove(node);
      batch.send();
    }
    if (group.records().isLarge() || !state.isUpgraded(node)) {
      group.apart().forEach(write -> sendAlone(node, write));
    } else {
      open.put(node, new Batch(node, group));
    }
  }

  /** Sends all that was added. */
  public void send() {
    open.values().forEach(Batch::send);
    open.clear();
  }

  /** In a cluster of three, both replicas get the same bytes. */
  private byte[] encode(List<Outgoing> groups, RecordRun records) {
    if (!groups.equals(lastGroups)) {
      lastGroups = groups;
      lastRecords = BatchCodec.encode(records.items());
    }
    return lastRecords;
  }

  private void sendAlone(NodeId node, Outgoing write) {
    client.write(
        destination(node, write), itemOf(write).record(), result -> write.answered(node, result));
  }

  private static Destination destination(NodeId node, Outgoing write) {
    return new Destination(node, null, itemOf(write).lease(), write.records().deadlineNanos());
  }

  private static BatchCodec.Item itemOf(Outgoing write) {
    return write.records().items().get(0);
  }

  private final class Batch implements Requests.Outcome {
    private final NodeId node;
    private final List<Outgoing> groups = new ArrayList<>();
    private final RecordRun records;

    Batch(NodeId node, Outgoing first) {
      this.node = node;
      this.records = first.records().copy();
      groups.add(first);
    }

    boolean tryAdd(Outgoing group) {
      return records.tryAdd(group.records()) && groups.add(group);
    }

    void send() {
      byte[] bytes = encode(groups, records);
      requests.send(
          node,
          state.addressOf(node),
          ConnectionClass.DATA,
          records.deadlineNanos(),
          id -> new Message.Batch(id, records.epoch(), records.items().size(), bytes),
          this);
    }

    @Override
    public void replied(Message.Reply reply) {
      List<Status> statuses =
          Arrays.asList(ReplicaClient.statusesIn(reply, records.items().size()));
      int from = 0;
      for (Outgoing group : groups) {
        int to = from + group.records().items().size();
        answer(group, statuses.subList(from, to));
        from = to;
      }
    }

    private void answer(Outgoing group, List<Status> statuses) {
      if (Collections.frequency(statuses, Status.OK) == statuses.size()) {
        group.answered(node, Written.YES);
        return;
      }
      List<? extends Outgoing> writes = group.apart();
      for (int i = 0; i < writes.size(); i++) {
        Outgoing write = writes.get(i);
        switch (statuses.get(i)) {
          case SLOW -> sendAlone(node, write);
          case NEEDS_ENTRY ->
              client.writePresent(
                  destination(node, write),
                  itemOf(write).record(),
                  result -> write.answered(node, result));
          default -> write.answered(node, Written.of(statuses.get(i)));
        }
      }
    }

    @Override
    public void failed(Requests.Failure failure) {
      groups.forEach(group -> group.answered(node, Written.FAILED));
    }

    /** A slot has few replicas, so each is needed while it counts as live. */
    @Override
    public boolean retriesUntilDeadline() {
      return state.isLive(node);
    }
  }
}
