package dev.rondo.cluster.data.undo;

import dev.rondo.storage.store.FlushedRows;
import dev.rondo.storage.store.Retention;
import dev.rondo.storage.store.Store;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A flush that can be undone.
 *
 * @param time its hybrid time, which identifies it
 * @param until see {@link UndoScope}
 * @param databases those that had rows, as in {@link UndoScope}
 * @param keys how many it has removed; an estimate in a cluster
 * @param bytes their size
 * @param expiresMillis when the first node discards them, since 1970
 */
public record RetainedFlush(
    long time, long until, long databases, long keys, long bytes, long expiresMillis) {

  /** What a store retains of each flush, the latest first. */
  public static List<RetainedFlush> in(Store store) {
    FlushedRows rows = store.flushedRows();
    Retention retention = rows.retention();
    return byTime(
        retention.flushed().stream()
            .map(each ->
                new RetainedFlush(
                    each.time(),
                    LocalCopy.latestFlush(store, retention, each.database()),
                    1L << each.database(),
                    rows.keys(each),
                    rows.bytes(each),
                    rows.expiresMillis(each.time()))));
  }

  /**
   * The flushes that have removed keys, the latest first.
   *
   * @param ofNodes what each node that has answered retains
   * @param replicas the replication factor
   */
  public static List<RetainedFlush> ofCluster(
      Collection<List<RetainedFlush>> ofNodes, int replicas) {
    int copies = Math.max(1, Math.min(replicas, ofNodes.size()));
    return byTime(ofNodes.stream().flatMap(List::stream)).stream()
        .filter(sum -> sum.keys > 0)
        .map(sum -> sum.withSize(Math.ceilDiv(sum.keys, copies), sum.bytes / copies))
        .toList();
  }

  private static List<RetainedFlush> byTime(Stream<RetainedFlush> parts) {
    Map<Long, RetainedFlush> sums = new TreeMap<>(Comparator.reverseOrder());
    parts.forEach(part -> sums.merge(part.time, part, RetainedFlush::plus));
    return List.copyOf(sums.values());
  }

  private RetainedFlush plus(RetainedFlush other) {
    return new RetainedFlush(
        time,
        Math.max(until, other.until),
        databases | other.databases,
        keys + other.keys,
        bytes + other.bytes,
        Math.min(expiresMillis, other.expiresMillis));
  }

  private RetainedFlush withSize(long otherKeys, long otherBytes) {
    return new RetainedFlush(time, until, databases, otherKeys, otherBytes, expiresMillis);
  }

  /** The scope of its undo. */
  public UndoScope scope(boolean isForced) {
    return new UndoScope(time, until, databases, isForced);
  }
}
