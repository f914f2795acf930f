package dev.rondo.cluster.model;

import dev.rondo.cluster.model.History.Write;
import dev.rondo.storage.bytes.SplitMix;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All histories of a key up to a length. Each write is made from any row that its writer may have.
 * That allows all that the protocol does, with any number of replicas: a leased write which a later
 * one misses has {@linkplain History#hasFailed failed}.
 *
 * @param absent no row, under the design that is checked
 * @param first creates the key, and reaches all replicas
 * @param moves what each further write may be
 * @param length the number of further writes
 */
record MergeModel(Row absent, Move first, List<Move> moves, int length, Set<Property> properties)
    implements Search.Model<List<Write>> {
  record Move(Writer writer, Command command) {}

  /** Each of some commands by one writer. */
  static List<Move> by(Writer writer, Command... commands) {
    return Stream.of(commands).map(command -> new Move(writer, command)).toList();
  }

  @Override
  public List<Write> start() {
    return List.of(write(1, first, absent));
  }

  private static Write write(int number, Move move, Row before) {
    Row after = before.write(move.writer, move.command, number);
    return new Write(number, move.writer, move.command, before, after);
  }

  @Override
  public void steps(List<Write> writes, Search.Steps<List<Write>> steps) {
    if (writes.size() > length) {
      return;
    }
    History history = new History(writes);
    for (Move move : moves) {
      for (int index : rowsOf(move.writer, history).stream().toArray()) {
        Row row = history.rows.get(index);
        if (move.command.appliesTo(row.values())) {
          Write write = write(writes.size() + 1, move, row);
          if (isFloorTrue(write, history)) {
            List<Write> longer = new ArrayList<>(writes);
            longer.add(write);
            steps.add(longer, "%d. %s %s on %s", write.number(), move.writer, move.command, row);
          }
        }
      }
    }
  }

  /** A node has merged other rows into its last write. Each leaseholder may be another node. */
  private static BitSet rowsOf(Writer writer, History history) {
    BitSet rows = new BitSet();
    rows.set(0, history.rows.size());
    for (Write write : history.writes) {
      if (write.writer() == writer && writer != Writer.LEASEHOLDER) {
        int own = history.indexOf(write.after());
        rows = history.successors(own);
        rows.set(own);
      }
    }
    return rows;
  }

  /** Pruning assumes that the writes up to its floor are old enough to have arrived. */
  private static boolean isFloorTrue(Write write, History history) {
    return history.writes.subList(0, write.after().floor()).stream()
        .allMatch(old -> history.covers(write.before(), old));
  }

  @Override
  public @Nullable String violation(List<Write> writes) {
    History history = new History(writes);
    for (Property property : properties) {
      String violation = property.violation(history);
      if (violation != null) {
        return "not " + property + ": " + violation;
      }
    }
    return null;
  }

  @Override
  public long fingerprint(List<Write> writes) {
    long hash = 0;
    for (Write write : writes) {
      hash =
          SplitMix.mix(
              hash + ((long) write.command().name().hashCode() << 16) + write.writer().letter);
      hash = SplitMix.mix(hash + write.before().values());
      hash = SplitMix.mix(hash + write.before().hashCode());
    }
    return hash;
  }

  @Override
  public String toString() {
    return first.command + ", then " + length + " writes of " + moves.size() + " kinds";
  }
}
