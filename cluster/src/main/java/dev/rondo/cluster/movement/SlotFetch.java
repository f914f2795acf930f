package dev.rondo.cluster.movement;

import dev.rondo.cluster.AllOf;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.peer.Expected;
import dev.rondo.cluster.peer.Requests;
import dev.rondo.cluster.replica.Merges;
import dev.rondo.cluster.replication.RemoteCopy;
import dev.rondo.cluster.ring.Movement;
import dev.rondo.cluster.ring.SlotRun;
import dev.rondo.cluster.transport.ConnectionClass;
import dev.rondo.cluster.transport.Message;
import dev.rondo.cluster.transport.Message.ReadKind;
import dev.rondo.cluster.transport.Message.Status;
import dev.rondo.storage.Completion;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanPage;
import dev.rondo.storage.store.Store.Commit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the slots of one plan: run after run of slots, and page after page of rows. The next page
 * is requested when the last one is merged and the bandwidth allows it. A run starts again if its
 * sender does not answer. Thread-safe.
 */
final class SlotFetch {
  private static final Logger LOG = LoggerFactory.getLogger(SlotFetch.class);
  private static final int PAGE_BYTES = 1 << 20;
  private static final long TIMEOUT_MILLIS = 30_000;
  private static final long RETRY_MILLIS = 500;
  private static final long CLEARING_MILLIS = 50;

  /** Longer runs of slots are split, so that little has to be repeated after a failure. */
  private static final int MAX_SLOTS = 64;

  private final SlotReceiver.Dependencies dependencies;
  private final BooleanSupplier isCleared;
  private final List<NodeId> gone;
  private final FetchedSlots taken;
  private final List<Movement> missing = new ArrayList<>();
  private final int slotsInAll;
  private final long startedMillis;
  private int slotsDone;
  private long bytesTaken;
  private long rowsTaken;
  private long rangesDueMillis;
  private boolean complete;
  private boolean stopped;

  /**
   * @param isCleared whether no rows are being dropped: a node that restarts during a plan drops
   *     old rows again, and would drop the rows it has just fetched
   * @param epoch of the topology
   * @param gains the slots to fetch
   * @param gone nodes that are not asked
   */
  SlotFetch(
      SlotReceiver.Dependencies dependencies,
      BooleanSupplier isCleared,
      long epoch,
      List<Movement> gains,
      List<NodeId> gone) {
    this.dependencies = dependencies;
    this.isCleared = isCleared;
    this.gone = gone;
    this.taken = FetchedSlots.of(dependencies.file().load(), epoch);
    this.startedMillis = dependencies.requests().monotonicMillis();
    int all = 0;
    for (Movement gain : gains) {
      for (int first = gain.firstSlot(); first <= gain.lastSlot(); first += MAX_SLOTS) {
        int last = Math.min(gain.lastSlot(), first + MAX_SLOTS - 1);
        all += last - first + 1;
        Movement part = new Movement(first, last, gain.from(), gain.to(), gain.holders());
        if (!taken.contains(run(part))) {
          missing.add(part);
        }
      }
    }
    this.slotsInAll = all;
    this.slotsDone = all - missing.stream().mapToInt(Movement::slots).sum();
  }

  private static SlotRun run(Movement movement) {
    return new SlotRun(movement.firstSlot(), movement.lastSlot());
  }

  void start() {
    later(0, this::nextRun);
  }

  synchronized void stop() {
    stopped = true;
  }

  synchronized boolean isComplete() {
    return complete;
  }

  synchronized MoveProgress progress() {
    long millis = dependencies.requests().monotonicMillis() - startedMillis;
    return new MoveProgress(slotsDone, slotsInAll, bytesTaken, rowsTaken, millis);
  }

  private void later(long millis, Runnable step) {
    var unused = dependencies.scheduler().schedule(millis, step);
  }

  private synchronized @Nullable Movement first() {
    return missing.isEmpty() ? null : missing.get(0);
  }

  private synchronized boolean isStopped() {
    return stopped;
  }

  private void nextRun() {
    if (!isCleared.getAsBoolean() && !isStopped()) {
      later(CLEARING_MILLIS, this::nextRun);
      return;
    }
    Movement run = first();
    if (run == null) {
      synchronized (this) {
        complete = true;
      }
      LOG.info("all slots are fetched: {}", progress());
    } else {
      fetch(Part.of(run, senders(run)));
    }
  }

  /** The node that gives the slots away, and then their other replicas. */
  private List<NodeId> senders(Movement run) {
    return Stream.concat(run.from().stream(), run.holders().stream())
        .distinct()
        .filter(node -> !gone.contains(node))
        .toList();
  }

  /**
   * The rest of a run.
   *
   * @param senders the nodes that are still to be asked, the first one from the cursor on
   * @param kind whole entries from the first node; versions from the others, because most entries
   *     are known then
   */
  private record Part(Movement run, List<NodeId> senders, ReadKind kind, long cursor) {
    static Part of(Movement run, List<NodeId> senders) {
      return new Part(run, senders, ReadKind.FULL_OR_OFFER, ScanPage.END);
    }

    NodeId sender() {
      return senders.get(0);
    }

    Part after(long nextCursor) {
      return nextCursor == ScanPage.END
          ? new Part(run, senders.subList(1, senders.size()), ReadKind.VERSION, ScanPage.END)
          : new Part(run, senders, kind, nextCursor);
    }
  }

  private void fetch(Part part) {
    if (isStopped()) {
      return;
    }
    if (part.senders().isEmpty()) {
      commit(part.run());
      return;
    }
    if (!dependencies.state().isLive(part.sender())) {
      again(part);
      return;
    }
    ask(
        part.sender(),
        id ->
            new Message.FetchRows(
                id,
                dependencies.state().epoch(),
                part.kind(),
                part.run().firstSlot(),
                part.run().lastSlot(),
                part.cursor(),
                PAGE_BYTES),
        new Expected<>(
            Message.FetchRowsReply.class,
            page -> {
              if (page.status() == Status.OK) {
                merge(part, page);
              } else {
                withoutSender(part);
              }
            },
            () -> again(part)));
  }

  private void ask(NodeId sender, LongFunction<Message.Request> message, Expected<?> reply) {
    Requests requests = dependencies.requests();
    requests.send(
        sender,
        dependencies.state().addressOf(sender),
        ConnectionClass.BULK,
        requests.deadlineIn(TIMEOUT_MILLIS),
        message,
        reply);
  }

  /** A node that cannot read all its rows of this run is skipped, if another one sends them. */
  private void withoutSender(Part part) {
    Part next = part.after(ScanPage.END);
    if (part.kind() == ReadKind.VERSION) {
      fetch(next);
    } else {
      again(Part.of(part.run(), next.senders().isEmpty() ? senders(part.run()) : next.senders()));
    }
  }

  private void again(Part part) {
    later(RETRY_MILLIS, () -> fetch(part));
  }

  private void merge(Part part, Message.FetchRowsReply page) {
    List<RowPage.Row> rows;
    try {
      rows = RowPage.read(page.rows(), part.kind());
    } catch (IllegalArgumentException malformed) {
      LOG.warn("node {} sent rows that cannot be decoded", part.sender(), malformed);
      again(part);
      return;
    }
    long pauseMillis = page.rows().length * 1000L / dependencies.bytesPerSecond();
    boolean isFull = part.kind() != ReadKind.VERSION;
    count(page.rows().length, isFull ? rows.size() : 0);
    AllOf.each(
        rows,
        (row, merged) -> {
          if (isFull) {
            mergeEntry(part.sender(), row.key(), row.entry(), merged);
          } else {
            compare(part.sender(), row, merged);
          }
        },
        Completions.of(
            all -> later(pauseMillis, () -> fetch(part.after(page.nextCursor()))),
            cause -> {
              LOG.warn("a row cannot be fetched", cause);
              again(part);
            }));
  }

  private synchronized void count(long bytes, int rows) {
    bytesTaken += bytes;
    rowsTaken += rows;
  }

  /** Fetches an entry of which the other node has a newer version. */
  private void compare(NodeId sender, RowPage.Row theirs, Completion<Boolean> merged) {
    dependencies
        .local()
        .stored(
            theirs.key(),
            false,
            Completions.<@Nullable Entry>then(
                merged,
                stored -> {
                  if (stored != null && stored.clock().covers(theirs.entry().clock())) {
                    merged.success(false);
                  } else {
                    fetchRow(sender, theirs.key(), merged);
                  }
                }));
  }

  private void fetchRow(NodeId sender, Key key, Completion<Boolean> merged) {
    Completion<Optional<Entry>> fetched =
        Completions.then(
            merged,
            row ->
                row.ifPresentOrElse(
                    entry -> mergeEntry(sender, key, entry, merged), () -> merged.success(false)));
    ask(
        sender,
        id -> new Message.Read(id, dependencies.state().epoch(), key, ReadKind.FULL_OR_OFFER),
        new Expected<>(
            Message.ReadReply.class,
            Completions.attempt(
                fetched,
                read -> {
                  Expected.requireOk(read.status());
                  byte[] row = read.row();
                  count(row == null ? 0 : row.length, row == null ? 0 : 1);
                  return Optional.ofNullable(row).map(EntryCodec::decodeRowOrOffer);
                })));
  }

  private void mergeEntry(NodeId sender, Key key, Entry entry, Completion<Boolean> merged) {
    new RemoteCopy(
            dependencies.state(),
            dependencies.requests(),
            sender,
            key,
            (bytes, next) -> later(pauseAfterRanges(bytes), next))
        .mergeInto(dependencies.local(), entry, Merges.NOT_COMPARED, merged);
  }

  /** The large collections of a page share the bandwidth. */
  private synchronized long pauseAfterRanges(long bytes) {
    count(bytes, 0);
    long now = dependencies.requests().monotonicMillis() - startedMillis;
    rangesDueMillis = Math.max(now, rangesDueMillis + bytes * 1000 / dependencies.bytesPerSecond());
    return rangesDueMillis - now;
  }

  /** Records a run as fetched only when its rows are durable. */
  private void commit(Movement run) {
    Runnable fromTheStart = () -> again(Part.of(run, senders(run)));
    Commit commit;
    try {
      commit =
          dependencies
              .store()
              .commit(
                  failure -> {
                    if (failure == null) {
                      done(run);
                    } else {
                      fromTheStart.run();
                    }
                  });
    } catch (StoreException failure) {
      LOG.warn("the fetched rows cannot be committed", failure);
      fromTheStart.run();
      return;
    }
    if (commit == Commit.DONE) {
      done(run);
    }
  }

  private void done(Movement run) {
    synchronized (this) {
      if (missing.remove(run)) {
        slotsDone += run.slots();
      }
    }
    dependencies.store().whenSynced(() -> remember(run));
    later(0, this::nextRun);
  }

  private void remember(Movement run) {
    synchronized (this) {
      if (!stopped) {
        taken.add(run(run));
        dependencies.file().save(taken.toBytes());
      }
    }
  }
}
