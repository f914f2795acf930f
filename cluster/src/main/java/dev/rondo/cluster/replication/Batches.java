package dev.rondo.cluster.replication;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.peer.Requests;
import dev.rondo.cluster.transport.ConnectionClass;
import dev.rondo.cluster.transport.Message;
import dev.rondo.cluster.transport.Message.Status;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects records, and sends them to each replica as one {@link Message.Batch}. Its reply confirms
 * them all. A record that would delay the others travels alone. Not thread-safe.
 */
public final class Batches {
  /** A replica takes about a millisecond for a full batch. */
  static final int MAX_RECORDS = 512;

  private static final long MAX_BYTES = 256 << 10;

  /** A larger record travels alone. */
  static final long MAX_RECORD_BYTES = 64 << 10;

  /** A batch ends with its earliest deadline, which may cost another record so much time. */
  private static final long MAX_SPREAD_NANOS = 20_000_000;

  private final ClusterState state;
  private final Requests requests;
  private final ReplicaClient client;
  private final Map<NodeId, Batch> open = new LinkedHashMap<>();
  private List<Outgoing> lastWrites = List.of();
  private byte[] lastRecords = {};

  public Batches(ClusterState state, Requests requests, ReplicaClient client) {
    this.state = state;
    this.requests = requests;
    this.client = client;
  }

  /** Adds a record for a replica; it leaves with {@link #send} at the latest. */
  public void add(NodeId node, Outgoing write) {
    long bytes = write.record().size();
    Batch batch = open.get(node);
    if (batch != null && !batch.takes(write, bytes)) {
      open.remove(node);
      batch.send();
      batch = null;
    }
    if (batch == null && (bytes > MAX_RECORD_BYTES || !state.isUpgraded(node))) {
      sendAlone(node, write);
      return;
    }
    if (batch == null) {
      batch = new Batch(node, write.epoch(), write.deadlineNanos());
      open.put(node, batch);
    }
    batch.add(write, bytes);
  }

  /** Sends all that was added. */
  public void send() {
    open.values().forEach(Batch::send);
    open.clear();
  }

  /** In a cluster of three, both replicas get the same bytes. */
  private byte[] encode(List<Outgoing> writes) {
    if (!writes.equals(lastWrites)) {
      List<BatchCodec.Item> items = new ArrayList<>(writes.size());
      for (Outgoing write : writes) {
        items.add(new BatchCodec.Item(write.leaseNumber(), write.record()));
      }
      lastWrites = writes;
      lastRecords = BatchCodec.encode(items);
    }
    return lastRecords;
  }

  private void sendAlone(NodeId node, Outgoing write) {
    client.write(destination(node, write), write.record(), result -> write.answered(node, result));
  }

  private static Destination destination(NodeId node, Outgoing write) {
    return new Destination(node, null, write.leaseNumber(), write.deadlineNanos());
  }

  private final class Batch implements Requests.Outcome {
    private final NodeId node;
    private final long epoch;
    private final long firstDeadlineNanos;
    private final List<Outgoing> writes = new ArrayList<>();
    private long deadlineNanos;
    private long bytes;

    Batch(NodeId node, long epoch, long deadlineNanos) {
      this.epoch = epoch;
      this.node = node;
      this.firstDeadlineNanos = deadlineNanos;
      this.deadlineNanos = deadlineNanos;
    }

    boolean takes(Outgoing write, long recordBytes) {
      return writes.size() < MAX_RECORDS
          && bytes < MAX_BYTES
          && recordBytes <= MAX_RECORD_BYTES
          && Math.abs(write.deadlineNanos() - firstDeadlineNanos) <= MAX_SPREAD_NANOS / 2
          && epoch == write.epoch();
    }

    void add(Outgoing write, long recordBytes) {
      writes.add(write);
      bytes += recordBytes;
      deadlineNanos += Math.min(0, write.deadlineNanos() - deadlineNanos);
    }

    void send() {
      byte[] records = encode(writes);
      requests.send(
          node,
          state.addressOf(node),
          ConnectionClass.DATA,
          deadlineNanos,
          id -> new Message.Batch(id, epoch, writes.size(), records),
          this);
    }

    @Override
    public void replied(Message.Reply reply) {
      Status[] statuses = ReplicaClient.statusesIn(reply, writes.size());
      for (int i = 0; i < statuses.length; i++) {
        Outgoing write = writes.get(i);
        switch (statuses[i]) {
          case SLOW -> sendAlone(node, write);
          case NEEDS_ENTRY ->
              client.writePresent(
                  destination(node, write), write.record(), result -> write.answered(node, result));
          default -> write.answered(node, Written.of(statuses[i]));
        }
      }
    }

    @Override
    public void failed(Requests.Failure failure) {
      writes.forEach(write -> write.answered(node, Written.FAILED));
    }

    /** A slot has few replicas, so each is needed while it counts as live. */
    @Override
    public boolean retriesUntilDeadline() {
      return state.isLive(node);
    }
  }
}
