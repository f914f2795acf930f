package dev.rondo.server.simulation;

import static dev.rondo.server.simulation.CommitScene.key;
import static dev.rondo.server.simulation.CommitScene.scenes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The transaction that renames a large list at QUORUM, while its executor may crash at any step.
 */
final class AtomicRenameSimulationTest {
  /** Enough for a tree in every store. */
  private static final int ITEMS = 140;

  private static final String ITEM = "x".repeat(500);

  /** Longer than the rename takes. */
  private static final int MILLIS = 160;

  /** The work of RENAME, which a real node runs on its thread for large values. */
  private static void rename(SimMember at, Key from, Key to) {
    Transaction<Boolean> work =
        view -> {
          Entry source = Objects.requireNonNull(view.read(from));
          view.update(to, Update.ofVersion((_, _) -> Change.putCopy(true, source)));
          return view.update(from, Update.ofVersion((_, _) -> Change.delete(true)));
        };
    at.node()
        .keyspace()
        .transactInSteps(
            List.of(from, to),
            Consistency.QUORUM,
            Transaction.of(Transaction.Kind.MOVES, work),
            Completions.always(() -> {}));
  }

  /** The renames begin one hop apart, so that one crash meets each of their steps. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void listHasOneNameWheneverALeaseholderCrashes(boolean isOfSource) {
    scenes(s -> {
      Map<String, String> renames = new LinkedHashMap<>();
      for (int i = 0; i < MILLIS / CommitScene.HOP_MILLIS; i++) {
        String from = s.keyOf(s.a);
        s.reply(s.a, "RPUSH %s%s", from, (" " + ITEM).repeat(ITEMS));
        renames.put(from, s.keyOf(s.b));
      }
      renames.forEach((from, to) -> {
        rename(s.a, key(from), key(to));
        s.pass(CommitScene.HOP_MILLIS);
      });

      (isOfSource ? s.a : s.b).crash();
      s.pass(5000);

      List<String> lengths = lengthsOf(s, renames);
      assertThat(lengths).isSubsetOf(ITEMS + ", 0", "0, " + ITEMS).contains("0, " + ITEMS);
      s.endFaults();
      s.cluster.repair();
      assertThat(lengthsOf(s, renames)).isEqualTo(lengths);
    });
  }

  private static List<String> lengthsOf(CommitScene s, Map<String, String> renames) {
    List<String> lengths = new ArrayList<>();
    renames.forEach(
        (from, to) -> lengths.add(s.reply(s.c, "MULTI; LLEN %s; LLEN %s; EXEC", from, to)));
    return lengths;
  }
}
