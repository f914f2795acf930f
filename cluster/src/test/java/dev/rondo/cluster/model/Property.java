package dev.rondo.cluster.model;

import dev.rondo.cluster.model.History.Write;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** What may be demanded of all rows of a history. */
enum Property {
  /** Otherwise no repair would find that two replicas differ. */
  EQUAL_CLOCKS_MEAN_EQUAL_ROWS {
    @Override
    @Nullable String violation(History history) {
      Map<Object, Row> byVersion = new HashMap<>();
      for (Row row : history.rows) {
        Row other = byVersion.put(row.version(), row);
        if (other != null) {
          return row + " and " + other;
        }
      }
      return null;
    }
  },

  /**
   * A merge is commutative and covers both sides, and no replica returns to an earlier row. So
   * replicas that exchange their rows end with the same one, in every order.
   */
  REPLICAS_CONVERGE {
    @Override
    @Nullable String violation(History history) {
      for (int i = 0; i < history.rows.size(); i++) {
        Row row = history.rows.get(i);
        for (int j = 0; j < i; j++) {
          int merged = history.merge(i, j);
          if (!history.rows.get(j).merge(row).equals(history.rows.get(merged))
              || !history.covers(merged, i)
              || !history.covers(merged, j)) {
            return "the merge of " + row + " and " + history.rows.get(j);
          }
        }
        if (history.successors(i).get(i)) {
          return row + " can return";
        }
      }
      return null;
    }
  },

  /** With the last property, this makes covering a partial order. */
  COVERING_IS_TRANSITIVE {
    @Override
    @Nullable String violation(History history) {
      for (int row = 0; row < history.rows.size(); row++) {
        for (int later : history.successors(row).stream().toArray()) {
          if (!history.covers(later, row)) {
            return history.rows.get(row) + " can become " + history.rows.get(later);
          }
        }
      }
      return null;
    }
  },

  DELTA_EQUALS_WHOLE_ROW {
    @Override
    @Nullable String violation(History history) {
      for (Write write : history.writes) {
        for (Row row : history.rows) {
          Row merged = row.mergeDelta(write.before(), write.after());
          if (merged != null && !merged.equals(row.merge(write.after()))) {
            return "the delta of write " + write.number() + " makes " + merged + " of " + row;
          }
        }
      }
      return null;
    }
  },

  /** A leased version replaces every row before it, if only leaseholders have written. */
  HIGHEST_BALLOT_WINS_WHOLE {
    @Override
    @Nullable String violation(History history) {
      if (history.writes.stream().anyMatch(write -> write.writer() != Writer.LEASEHOLDER)) {
        return null;
      }
      Row last = history.writes.getLast().after();
      return history.rows.stream()
          .filter(row -> !row.merge(last).equals(last))
          .map(row -> row + " outlasts " + last)
          .findFirst()
          .orElse(null);
    }
  },

  /** The values of weak and of acknowledged writes stay until a write sees and removes them. */
  WRITTEN_VALUES_STAY {
    @Override
    @Nullable String violation(History history) {
      return lost(history, write -> history.hasFailed(write) ? 0 : write.added());
    }
  },

  /** So do the values of a failed write, once a leaseholder has confirmed them. */
  SHOWN_VALUES_STAY {
    @Override
    @Nullable String violation(History history) {
      return lost(
          history,
          write ->
              write.writer().isLeased() && !history.hasFailed(write) ? write.after().values() : 0);
    }
  },

  /** A string or a field that every write has kept or replaced has some value. */
  REPLACING_NEVER_ERASES {
    @Override
    @Nullable String violation(History history) {
      for (long place : Values.PLACES) {
        if (history.writes.stream().allMatch(write -> (write.after().values() & place) != 0)) {
          for (Row row : history.rows) {
            if ((row.values() & place) == 0) {
              return "a merge gives " + row;
            }
          }
        }
      }
      return null;
    }
  },

  /** What a weak or an acknowledged write has removed does not return. */
  REMOVALS_STAY {
    @Override
    @Nullable String violation(History history) {
      return returned(history, write -> history.hasFailed(write) ? 0 : write.removed());
    }
  },

  /** The same, unless a failed write has put a value in the same place. */
  REMOVALS_STAY_UNLESS_REFILLED {
    @Override
    @Nullable String violation(History history) {
      long refilled =
          history.writes.stream()
              .filter(history::hasFailed)
              .mapToLong(write -> write.command().fills)
              .reduce(0, (one, other) -> one | other);
      return returned(history, write -> history.hasFailed(write) ? 0 : write.removed() & ~refilled);
    }
  };

  /** The rows that break this; null for none. */
  abstract @Nullable String violation(History history);

  private static @Nullable String lost(History history, ToLongFunction<Write> promised) {
    long removed = history.removed();
    for (Write write : history.writes) {
      long needed = promised.applyAsLong(write) & ~removed;
      String wrong = rowAfter(history, write, values -> (needed & ~values) != 0);
      if (wrong != null) {
        return wrong;
      }
    }
    return null;
  }

  private static @Nullable String returned(History history, ToLongFunction<Write> promised) {
    for (Write write : history.writes) {
      long gone = promised.applyAsLong(write);
      String wrong = rowAfter(history, write, values -> (gone & values) != 0);
      if (wrong != null) {
        return wrong;
      }
    }
    return null;
  }

  private static @Nullable String rowAfter(History history, Write write, LongPredicate isWrong) {
    for (Row row : history.rows) {
      if (isWrong.test(row.values()) && history.covers(row, write)) {
        return "write " + write.number() + " ends in " + row;
      }
    }
    return null;
  }
}
