package dev.rondo.cluster.data.replication;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.replica.Merges;
import dev.rondo.cluster.data.replica.RangeSource;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.ReplyCallback;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.ReadMessages;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.ElementRange;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.OfferCodec;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.function.Function;

/** Another node's copy of a key, read in ranges from its {@link RangeService}. */
public final class RemoteCopy implements RangeSource {
  private static final long TIMEOUT_MILLIS = 2000;

  /**
   * How often a request is attempted, each time with a longer timeout, because a failure wastes the
   * whole transfer.
   */
  private static final int ATTEMPTS = 4;

  private static final byte[] NO_RANGES = {};

  /** Limits the bandwidth of a transfer. */
  public interface Pace {
    /** For transfers that clients may wait for. */
    Pace UNLIMITED = (_, next) -> next.run();

    /** Counts bytes that were transferred, and continues when the limit allows it. */
    void after(long bytes, Runnable next);
  }

  private final ClusterState state;
  private final Requests requests;
  private final Timers timers;
  private final NodeId node;
  private final Key key;
  private final Pace pace;
  private final long epoch;
  private long snapshot = ReadMessages.ReadRanges.OPEN;

  public RemoteCopy(
      ClusterState state, Requests requests, Timers timers, NodeId node, Key key, Pace pace) {
    this.state = state;
    this.requests = requests;
    this.timers = timers;
    this.node = node;
    this.key = key;
    this.pace = pace;
    this.epoch = state.epoch();
  }

  /**
   * Merges what the node has sent into this node's copy.
   *
   * @param sent a whole entry, or the version of an offer
   * @param settledUpTo as in {@link Merges#mergeLive}
   */
  public void mergeInto(Replica local, Entry sent, long settledUpTo, Completion<Boolean> done) {
    if (sent.isLoaded()) {
      local.merges().mergeLive(key, sent, settledUpTo, done);
    } else {
      local.merges().mergeRanges(key, this, sent.version(), settledUpTo, done);
    }
  }

  /** Fetches this copy without the values that this node has, and merges it into this node's. */
  void mergeRestInto(Replica local, KnownValues known, Completion<Boolean> done) {
    Completion<Entry> merging =
        Completions.then(done, sent -> mergeInto(local, sent, Merges.NOT_COMPARED, done));
    requests.send(
        node,
        state.addressOf(node),
        ConnectionClass.BULK,
        timers.deadlineIn(TIMEOUT_MILLIS),
        id -> known.request(id, state.epoch(), key),
        new ReplyCallback<>(
            ReadMessages.ReadReply.class,
            Completions.attempt(
                merging,
                reply -> {
                  byte[] row = reply.row();
                  if (row == null) {
                    throw ClusterException.unavailable("another node sent no row");
                  }
                  return known.decode(row);
                })));
  }

  /** Reads a copy that the node offers under a number, instead of its row. */
  CloneOffer.RangeReading offered(long number) {
    snapshot = number;
    return this::read;
  }

  @Override
  public void open(Completion<Entry> done) {
    ask(NO_RANGES, 1, OfferCodec::decodeRowOrOffer, done);
  }

  @Override
  public void read(List<ElementRange> asked, Completion<List<ElementRange>> done) {
    if (state.epoch() != epoch && !state.placement(key.slot()).contains(state.self())) {
      done.failure(unavailable("the slot has moved"));
    } else {
      ask(ElementRange.encode(asked), 1, ElementRange::decode, done);
    }
  }

  @Override
  public boolean isFar() {
    return !state.isNear(node);
  }

  /** Releases the remote snapshot. If the request is lost, the snapshot expires by itself. */
  @Override
  public void close() {
    if (snapshot != ReadMessages.ReadRanges.OPEN) {
      send(NO_RANGES, TIMEOUT_MILLIS, Completions.always(() -> {}));
      snapshot = ReadMessages.ReadRanges.OPEN;
    }
  }

  private <T> void ask(
      byte[] ranges, int attempt, Function<byte[], T> decoder, Completion<T> done) {
    send(
        ranges,
        attempt * TIMEOUT_MILLIS,
        Completions.of(
            answer -> {
              if (answer.status() == Message.Status.OK) {
                snapshot = answer.snapshot();
                pace.after(
                    (long) ranges.length + answer.contents().length,
                    () -> Completions.attempt(done, decoder).success(answer.contents()));
              } else {
                done.failure(unavailable("refused"));
              }
            },
            cause -> {
              if (attempt < ATTEMPTS && state.isLive(node)) {
                ask(ranges, attempt + 1, decoder, done);
              } else {
                done.failure(unavailable(String.valueOf(cause.getMessage())));
              }
            }));
  }

  private void send(byte[] ranges, long timeoutMillis, Completion<ReadMessages.RangesReply> done) {
    requests.send(
        node,
        state.addressOf(node),
        ConnectionClass.BULK,
        timers.deadlineIn(timeoutMillis),
        id -> new ReadMessages.ReadRanges(id, snapshot, key, ranges),
        new ReplyCallback<>(
            ReadMessages.RangesReply.class, done, () -> state.isLive(node), () -> {}));
  }

  private ClusterException unavailable(String reason) {
    return ClusterException.unavailable(
        "a large collection cannot be read from node " + node + ": " + reason);
  }
}
