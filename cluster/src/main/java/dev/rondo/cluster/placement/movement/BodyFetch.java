package dev.rondo.cluster.placement.movement;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.AllOf;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.network.peer.ReplyCallback;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.RingMessages;
import dev.rondo.storage.Done;
import dev.rondo.storage.store.ScanChunk;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches rows from one node in the order of its body log, which that node then reads once from
 * front to back. It only saves work: each slot is synced afterwards. A chunk is merged while the
 * sender reads the next. Thread-safe.
 */
final class BodyFetch {
  private static final Logger LOG = LoggerFactory.getLogger(BodyFetch.class);

  private static final long RETRY_MILLIS = 500;

  /** The bytes of the log after which the place is saved. */
  private static final long SAVE_BYTES = 256 << 20;

  /**
   * How far the sender's log was read.
   *
   * @param bytesInAll its length at the beginning; later writes reach this node directly. 0 before
   *     the first chunk
   */
  record Place(long cursor, long bytesRead, long bytesInAll) {
    static final Place START = new Place(ScanChunk.END, 0, 0);

    Place after(RingMessages.FetchBodiesReply chunk) {
      long all = bytesInAll > 0 ? bytesInAll : Math.max(1, chunk.bytesRead() + chunk.bytesLeft());
      return new Place(
          chunk.nextCursor(),
          chunk.nextCursor() == ScanChunk.END ? all : Math.min(all, bytesRead + chunk.bytesRead()),
          all);
    }

    boolean isEnd() {
      return bytesInAll > 0 && bytesRead == bytesInAll;
    }
  }

  private final SlotReceiver.Dependencies node;
  private final RowIntake intake;
  private final BooleanSupplier isStopped;
  private final Consumer<Place> save;

  /** Null if no node of this data centre has any of the slots. */
  private final @Nullable NodeId sender;

  private final BitSet slots;

  /** All rows before it are merged. */
  private volatile Place merged;

  /**
   * @param slotsByHolder the slots to fetch that each possible sender has, in an order that a
   *     restart keeps
   */
  BodyFetch(
      SlotReceiver.Dependencies node,
      RowIntake intake,
      SortedMap<NodeId, BitSet> slotsByHolder,
      Place from,
      Consumer<Place> save,
      BooleanSupplier isStopped) {
    this.node = node;
    this.intake = intake;
    this.merged = from;
    this.save = save;
    this.isStopped = isStopped;
    Optional<Map.Entry<NodeId, BitSet>> best =
        slotsByHolder.entrySet().stream()
            .max(Comparator.comparingInt(each -> each.getValue().cardinality()));
    this.sender = best.map(Map.Entry::getKey).orElse(null);
    this.slots = best.map(Map.Entry::getValue).orElseGet(BitSet::new);
  }

  /** The share of a slot's bodies that has arrived. */
  double shareOf(int slot) {
    Place place = merged;
    return slots.get(slot) ? (double) place.bytesRead() / Math.max(1, place.bytesInAll()) : 0;
  }

  /** Continues after the merged rows. {@code done} also runs if the sender refuses. */
  void start(Runnable done) {
    if (sender == null || merged.isEnd()) {
      done.run();
    } else {
      step(sender, List.of(), merged, done);
    }
  }

  /** Merges the rows before a place, and requests those after it. */
  private void step(NodeId from, List<RowChunk.Row> rows, Place place, Runnable done) {
    if (isStopped.getAsBoolean()) {
      return;
    }
    AtomicReference<Runnable> next = new AtomicReference<>(done);
    AllOf<Done> both =
        new AllOf<>(
            2,
            Done.DONE,
            Completions.of(
                _ -> {
                  reached(place);
                  intake.whenDue(Objects.requireNonNull(next.get()));
                },
                cause -> {
                  LOG.debug("a chunk of bodies is requested again", cause);
                  var _ = node.scheduler().schedule(RETRY_MILLIS, () -> start(done));
                }));
    if (place.isEnd()) {
      both.success(Done.DONE);
    } else {
      intake.ask(
          from,
          id -> new RingMessages.FetchBodies(id, place.cursor(), slots.toByteArray()),
          new ReplyCallback<>(
              RingMessages.FetchBodiesReply.class,
              Completions.attempt(
                  both,
                  chunk -> {
                    if (chunk.status() == Message.Status.OK) {
                      List<RowChunk.Row> more = RowChunk.read(chunk.rows());
                      intake.count(chunk.rows().length, more.size());
                      next.set(() -> step(from, more, place.after(chunk), done));
                    }
                    return Done.DONE;
                  })));
    }
    // neither an event loop nor the timers' thread should spend milliseconds on a chunk
    node.store().execute(() -> true, Completions.then(both, _ -> intake.merge(from, rows, both)));
  }

  private void reached(Place place) {
    boolean isDue =
        place.isEnd() || place.bytesRead() / SAVE_BYTES > merged.bytesRead() / SAVE_BYTES;
    merged = place;
    if (isDue) {
      save.accept(place);
    }
  }
}
