package dev.rondo.cluster.model;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Some writes of one key, and every row that a replica can get from them by merges in any order.
 * Rows are named by their index.
 */
final class History {
  private static final int MAX_ROWS = 200;

  /** A write, with the row that it was made from, and its version. */
  record Write(int number, Writer writer, Command command, Row before, Row after) {
    long added() {
      return after.values() & ~before.values();
    }

    long removed() {
      return before.values() & ~after.values();
    }
  }

  final List<Write> writes;
  final List<Row> rows = new ArrayList<>();
  private final Map<Row, Integer> indexes = new HashMap<>();

  /** For each row, its merges with those up to it. */
  private final List<int[]> merges = new ArrayList<>();

  History(List<Write> writes) {
    this.writes = writes;
    writes.forEach(write -> indexOf(write.after));
    for (int i = 0; i < rows.size(); i++) {
      int[] merged = new int[i + 1];
      for (int j = 0; j <= i; j++) {
        merged[j] = indexOf(rows.get(i).merge(rows.get(j)));
      }
      merges.add(merged);
    }
  }

  int indexOf(Row row) {
    Integer index = indexes.putIfAbsent(row, rows.size());
    if (index != null) {
      return index;
    } else if (rows.size() == MAX_ROWS) {
      throw new IllegalStateException("merges make ever new rows of " + writes);
    }
    rows.add(row);
    return rows.size() - 1;
  }

  int merge(int one, int other) {
    return merges.get(Math.max(one, other))[Math.min(one, other)];
  }

  /** Whether a replica with one row ignores another. */
  boolean covers(int row, int other) {
    return merge(row, other) == row;
  }

  boolean covers(Row row, Write write) {
    return covers(indexOf(row), indexOf(write.after));
  }

  /** The other rows that a replica with a row may get, and that row if it can return. */
  BitSet successors(int row) {
    BitSet reached = new BitSet();
    addSuccessors(row, reached);
    return reached;
  }

  private void addSuccessors(int row, BitSet reached) {
    for (int other = 0; other < rows.size(); other++) {
      int next = merge(row, other);
      if (next != row && !reached.get(next)) {
        reached.set(next);
        addSuccessors(next, reached);
      }
    }
  }

  /**
   * Whether a later leaseholder has missed a leased write. All other writes may be acknowledged.
   */
  boolean hasFailed(Write write) {
    for (Write later : writes.subList(write.number, writes.size())) {
      if (write.writer.isLeased() && later.writer.isLeased() && !covers(later.before, write)) {
        return true;
      }
    }
    return false;
  }

  /** The values that writes have seen and removed. */
  long removed() {
    long removed = 0;
    for (Write write : writes) {
      removed |= write.removed();
    }
    return removed;
  }
}
