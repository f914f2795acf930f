package dev.rondo.cluster.movement;

import dev.rondo.cluster.AllOf;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.Loop;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.Timers;
import dev.rondo.cluster.peer.ReplyCallback;
import dev.rondo.cluster.peer.Requests;
import dev.rondo.cluster.replica.Merges;
import dev.rondo.cluster.replication.RemoteCopy;
import dev.rondo.cluster.transport.ConnectionClass;
import dev.rondo.cluster.transport.Message;
import dev.rondo.cluster.transport.Message.ReadKind;
import dev.rondo.cluster.transport.ReadMessages;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.OfferCodec;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanPage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Requests and merges the rows of one plan, and keeps them within the bandwidth. Thread-safe. */
final class RowIntake {
  private static final long TIMEOUT_MILLIS = 30_000;
  private static final int SINGLE_READS_AT_ONCE = 64;

  /** Bandwidth that was not used may be made up for within this time. */
  private static final int BURST_MILLIS = 50;

  private final SlotReceiver.Dependencies node;
  private final long startedMillis;

  private long bytesTaken;
  private long rowsTaken;

  /** When the bandwidth has allowed all bytes that were taken; since the start. */
  private double dueMillis;

  RowIntake(SlotReceiver.Dependencies node) {
    this.node = node;
    this.startedMillis = node.timers().monotonicMillis();
  }

  synchronized MoveProgress progress(int slotsDone, int slotsInAll) {
    return new MoveProgress(slotsDone, slotsInAll, bytesTaken, rowsTaken, millis());
  }

  private long millis() {
    return node.timers().monotonicMillis() - startedMillis;
  }

  void ask(NodeId sender, LongFunction<Message.Request> message, ReplyCallback<?> reply) {
    Requests requests = node.requests();
    Timers timers = node.timers();
    requests.send(
        sender,
        node.state().addressOf(sender),
        ConnectionClass.BULK,
        timers.deadlineIn(TIMEOUT_MILLIS),
        message,
        reply);
  }

  /** Counts what has arrived. */
  synchronized void count(long bytes, int rows) {
    bytesTaken += bytes;
    rowsTaken += rows;
    dueMillis =
        Math.max(dueMillis, (double) millis() - BURST_MILLIS)
            + bytes * 1000.0 / node.bytesPerSecond();
  }

  /** Runs a step when the bandwidth allows more. */
  void whenDue(Runnable step) {
    var unused = node.scheduler().schedule(pauseMillis(), step);
  }

  private synchronized long pauseMillis() {
    return Math.max(0, (long) dueMillis - millis());
  }

  /** Merges whole rows, and fetches those that are only offered. */
  void merge(NodeId sender, List<RowPage.Row> rows, Completion<Done> done) {
    AllOf.each(rows, (row, merged) -> merge(sender, row.key(), row.entry(), merged), done);
  }

  private void merge(NodeId sender, Key key, Entry entry, Completion<Done> merged) {
    new RemoteCopy(
            node.state(),
            node.requests(),
            node.timers(),
            sender,
            key,
            (bytes, next) -> {
              count(bytes, 0);
              whenDue(next);
            })
        .mergeInto(node.local(), entry, Merges.NOT_COMPARED, Completions.withoutResult(merged));
  }

  /**
   * Fetches the rows of which another node has versions that this one misses.
   *
   * @param theirs in the order of a scan
   */
  void compare(NodeId sender, List<RowPage.Row> theirs, Completion<Done> done) {
    if (theirs.isEmpty()) {
      done.success(Done.DONE);
      return;
    }
    // a scan is several times cheaper than a read of each key
    Key first = theirs.get(0).key();
    node.store()
        .scanSlots(
            first.slot(),
            theirs.get(theirs.size() - 1).key().slot(),
            ScanPage.cursorAt(first.slot(), first.hash()),
            theirs.size(),
            Completions.then(
                done,
                own ->
                    Loop.forEach(
                        notCovered(theirs, own),
                        SINGLE_READS_AT_ONCE,
                        (row, merged) -> compare(sender, row, merged),
                        done)));
  }

  private void compare(NodeId sender, RowPage.Row theirs, Completion<Done> merged) {
    node.local()
        .stored(
            theirs.key(),
            false,
            Completions.<@Nullable Entry>then(
                merged,
                stored -> {
                  if (covers(stored, theirs)) {
                    merged.success(Done.DONE);
                  } else {
                    fetch(sender, theirs.key(), merged);
                  }
                }));
  }

  private static List<RowPage.Row> notCovered(List<RowPage.Row> theirs, ScanPage own) {
    Map<Key, Entry> versions = new HashMap<>(2 * own.rows().size());
    own.rows().forEach(row -> versions.put(row.key(), row.entry()));
    return theirs.stream().filter(row -> !covers(versions.get(row.key()), row)).toList();
  }

  private static boolean covers(@Nullable Entry own, RowPage.Row theirs) {
    return own != null && !own.isUnreadable() && own.clock().covers(theirs.entry().clock());
  }

  private void fetch(NodeId sender, Key key, Completion<Done> merged) {
    Completion<Optional<Entry>> fetched =
        Completions.then(
            merged,
            row ->
                row.ifPresentOrElse(
                    entry -> merge(sender, key, entry, merged), () -> merged.success(Done.DONE)));
    ask(
        sender,
        id -> new ReadMessages.Read(id, node.state().epoch(), key, ReadKind.FULL_OR_OFFER),
        new ReplyCallback<>(
            ReadMessages.ReadReply.class,
            Completions.attempt(
                fetched,
                read -> {
                  ReplyCallback.requireOk(read.status());
                  byte[] row = read.row();
                  count(row == null ? 0 : row.length, row == null ? 0 : 1);
                  return Optional.ofNullable(row).map(OfferCodec::decodeRowOrOffer);
                })));
  }
}
