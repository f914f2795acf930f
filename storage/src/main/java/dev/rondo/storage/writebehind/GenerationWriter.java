package dev.rondo.storage.writebehind;

import dev.rondo.storage.change.BatchOperation;
import dev.rondo.storage.change.StripedLocks;
import dev.rondo.storage.commit.CommitQueue;
import dev.rondo.storage.commit.OpenBatch;
import dev.rondo.storage.counts.RowCounts;
import dev.rondo.storage.memory.ChangedRow;
import dev.rondo.storage.memory.EndedGeneration;
import dev.rondo.storage.memory.RowMemory;
import dev.rondo.storage.pages.TreePages;
import dev.rondo.storage.table.MetaChanges;
import dev.rondo.storage.table.Table;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/**
 * Writes one generation of changed rows into the table, in the order of the keys.
 *
 * <p>After a failure the next call continues the same generation. For one thread at a time.
 */
public final class GenerationWriter {
  /** Bytes that the table gets at once. */
  private static final long BATCH_BYTES = 1 << 20;

  private final RowMemory memory;
  private final Table table;
  private final TableBatch batch;
  private final TreePages pages;
  private final StripedLocks locks;
  private final OpenBatch open;
  private final CommitQueue commits;
  private final MetaChanges meta;
  private final RowCounts counts;

  /** The end of the generation that is being written, in the log. */
  private BatchOperation.EndOfFile end = new BatchOperation.EndOfFile();

  private List<RowCounts.Of> countsAtEnd = List.of();

  public GenerationWriter(
      RowMemory memory,
      Table table,
      TableBatch batch,
      TreePages pages,
      StripedLocks locks,
      OpenBatch open,
      CommitQueue commits,
      MetaChanges meta,
      RowCounts counts) {
    this.memory = memory;
    this.table = table;
    this.batch = batch;
    this.pages = pages;
    this.locks = locks;
    this.open = open;
    this.commits = commits;
    this.meta = meta;
    this.counts = counts;
  }

  /**
   * Writes the generation that was ended, or ends the current one and writes that.
   *
   * @return the position before which the log is not needed any more
   */
  long write() {
    if (memory.generations().beingWritten() == null) {
      end();
    }
    // in this order: the table must have nothing that the log could lose
    commits.commitAndWait();
    commits.force();
    meta.write();
    writeRows(Objects.requireNonNull(memory.generations().beingWritten()));
    table.flush();
    memory.generations().setWritten(locks, pages);
    batch.end();
    return end.position();
  }

  /** Ends the current generation and, at the same place, the file of the log. */
  void end() {
    BatchOperation.EndOfFile endOfFile = new BatchOperation.EndOfFile();
    locks.lockExclusively();
    try {
      open.append(endOfFile);
      end = endOfFile;
      countsAtEnd = counts.all();
      memory.generations().endCurrent();
    } finally {
      locks.unlockExclusively();
    }
  }

  private void writeRows(EndedGeneration generation) {
    batch.begin(generation);
    batch.write(); // also what a failed attempt has left
    for (ChangedRow row = generation.peek(); row != null; row = generation.peek()) {
      batch.put(row);
      generation.advance();
      if (batch.sizeBytes() >= BATCH_BYTES) {
        batch.write();
      }
    }
    countsAtEnd.forEach(batch::putCounts);
    batch.write();
  }

  /** Does something with the table of which the log need not know. */
  <T> T change(Function<TableBatch, T> work) {
    T result = work.apply(batch);
    batch.write();
    return result;
  }

  void close() {
    batch.close();
  }
}
