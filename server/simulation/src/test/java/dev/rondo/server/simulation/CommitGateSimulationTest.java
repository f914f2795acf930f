package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.storage.key.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A reply never shows a write that a crash could undo, although some replies pass the commit. The
 * level is ONE, because at a majority level the leaseholder holds back unconfirmed writes anyway.
 */
final class CommitGateSimulationTest {
  private static final int KEYS = 30;

  @Test
  void readOfOneKeyShowsNoUncommittedWrite() {
    Seeds.run(Seeds.count(2), simulation -> readBesideWrites(simulation, "GET %s"));
  }

  @Test
  void readOfSeveralKeysShowsNoUncommittedWrite() {
    Seeds.run(Seeds.count(2), simulation -> readBesideWrites(simulation, "MGET {k}unchanged %s"));
  }

  private static void readBesideWrites(Simulation simulation, String read) {
    SimCluster cluster = SimCluster.of(simulation, 3).seeds(3).fixedShares().formed();
    int slot = new Key(0, SimCommand.bytes("{k}")).slot();
    SimMember at =
        cluster.member(
            (int) cluster.member(0).node().state().replicas(slot).getFirst().actor() - 1);
    List<String> shown = new ArrayList<>();
    List<String> uncommitted = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      String name = "{k}" + i;
      at.connect(Witness.NONE, Level.Named.ONE).send(List.of("SET " + name + " new"), _ -> {});
      at.connect(Witness.NONE, Level.Named.ONE)
          .send(
              List.of(read.formatted(name)),
              answer -> {
                if (answer.text().endsWith("new")) {
                  shown.add(name);
                  if (at.committed(new Key(0, SimCommand.bytes(name))) == null) {
                    uncommitted.add(name);
                  }
                }
              });
      simulation.runFor(Duration.ofMillis(20));
    }

    assertThat(shown).isNotEmpty();
    assertThat(uncommitted).isEmpty();
  }
}
