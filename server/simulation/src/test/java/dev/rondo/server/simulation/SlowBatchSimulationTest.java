package dev.rondo.server.simulation;

import static dev.rondo.server.simulation.CommitScene.scenes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A slow batch commits the members that have run, and the others follow. Its retry undoes no other
 * write.
 */
final class SlowBatchSimulationTest {
  private static final int MEMBERS = 8;

  private static List<CompletableFuture<Answer>> pipeline(
      CommitScene s, SimMember at, List<String> lines) {
    SimConnection client = at.connect(Witness.NONE, Level.Named.QUORUM);
    return lines.stream().map(line -> s.begin(client, line)).toList();
  }

  /** The values that a replica receives while each transaction of a pipeline adds 2 to a key. */
  private static Set<Integer> committedValues(CommitScene s, SimMember at) {
    String key = s.keyOf(s.b);
    Set<Integer> values = new TreeSet<>();
    s.cluster.history.observe((node, written, row) -> {
      if (node.equals(s.c.id()) && written.equals(CommitScene.key(key)) && !row.isTombstone()) {
        values.add(Integer.valueOf(SimCommand.text(row.stringValue())));
      }
    });
    var answers =
        pipeline(
            s,
            at,
            Collections.nCopies(MEMBERS, "MULTI; INCR %1$s; INCR %1$s; EXEC".formatted(key)));
    for (int i = 0; i < MEMBERS; i++) {
      assertThat(s.await(answers.get(i)).text()).isEqualTo((2 * i + 1) + ", " + (2 * i + 2));
    }
    return values;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void slowTransactionsCommitOneByOneAndQuickOnesTogether(boolean isForwarded) {
    scenes(s -> {
      SimMember entry = isForwarded ? s.a : s.b;
      s.delay(s.a, s.b, 70); // the network's time does not count
      assertThat(committedValues(s, entry)).containsExactly(2, 2 * MEMBERS);

      s.b.slowCommandPercent = 100;
      assertThat(committedValues(s, entry)).containsExactly(2, 4, 6, 8, 10, 12, 14, 16);
    });
  }

  /** The first attempt has run whole. The rest of a retry would run again without a guard. */
  @Test
  void retriedBatchUndoesNoWriteOfAnotherClient() {
    scenes(s -> {
      String tag = s.keyOf(s.b);
      String last = tag + (MEMBERS - 1);
      s.delay(s.b, s.a, 150);
      var answers =
          pipeline(
              s,
              s.a,
              IntStream.range(0, MEMBERS)
                  .mapToObj(i -> "MSET %1$s%2$d 1 %1$sx%2$d 1".formatted(tag, i))
                  .toList());
      s.until("the last record", () -> s.b.applied(CommitScene.key(last)) != null);
      assertThat(s.reply(s.b, "GETSET %s other", last)).isEqualTo("1");
      assertThat(answers.get(MEMBERS - 1)).isNotDone();

      s.cluster.members.forEach(node -> node.slowCommandPercent = 100);
      s.cluster.network.breakConnections(s.a.machine, s.b.machine);
      s.evenLinks(1);
      answers.forEach(s::await);

      assertThat(s.reply(s.b, "GET %s", last)).isEqualTo("other");
    });
  }
}
