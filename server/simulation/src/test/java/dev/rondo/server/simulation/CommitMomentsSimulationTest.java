package dev.rondo.server.simulation;

import static dev.rondo.server.simulation.CommitScene.HOP_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.storage.Effort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/**
 * A fault strikes each part of a transaction after each of its messages. Transactions on keys of
 * their own begin one hop apart, so one fault meets all their moments. The node A is harmed.
 * Afterwards all keys can be read within 1.6 s, and no write intent stays.
 */
final class CommitMomentsSimulationTest {
  /** More hops than any of the transactions takes. */
  private static final int MOMENTS = 48;

  /** One in so many cases runs. Five is coprime to the turns of works and readers, so all occur. */
  private static final int STRIDE = Effort.of(5, 1);

  private static final int FAULT_MILLIS = 2500;

  /** The nodes of a transaction that changes x and y, and reads r. */
  private record Roles(char client, char x, char y, char r) {
    /** The transaction table is at the executor if that holds y, and otherwise with x. */
    static final List<Roles> ALL =
        List.of(
            new Roles('A', 'B', 'C', 'B'),
            new Roles('A', 'A', 'B', 'C'),
            new Roles('A', 'A', 'A', 'A'),
            new Roles('B', 'A', 'C', 'B'),
            new Roles('B', 'B', 'A', 'C'),
            new Roles('B', 'B', 'C', 'A'));

    /** Whether the outcome is known whatever happens to A. */
    boolean decidesElsewhere() {
      return client != 'A' && x != 'A';
    }
  }

  /** Command lines with x, r, and y without its last digit. */
  private record Work(String beginning, String transaction, String readX, String readY) {
    private static final String ACCOUNTS = "MSET <x 100 <y0 100";
    static final List<Work> ALL =
        List.of(
            new Work(ACCOUNTS, "PAY <x <r <y 10", "GET <x", "MGET <y0 <y1"),
            new Work(ACCOUNTS, "SCRIPTPAY <x <r <y 10", "GET <x", "GET <y0"),
            new Work(
                "MULTI; LPUSH <x a b c d e; LPUSH <y0 f g h i j; EXEC",
                "MULTI; RPOPLPUSH <x <y0; GET <r; EXEC",
                "LRANGE <x 0 -1",
                "LRANGE <y0 0 -1"));
  }

  /** One transaction with its readers. */
  private static final class Case {
    final Traffic traffic;
    final Roles roles;
    final Work work;
    final int moment;
    final boolean hasReaders;
    private final String x;
    private final String y;
    private final String r;
    Exchange transaction;

    Case(CommitScene s, Roles roles, Work work, int moment, boolean hasReaders) {
      this.hasReaders = hasReaders;
      this.traffic = new Traffic(s.cluster);
      this.roles = roles;
      this.work = work;
      this.moment = moment;
      this.x = s.keyOf(node(s, roles.x));
      this.y = s.keyOf(node(s, roles.y));
      this.r = s.keyOf(node(s, roles.r));
    }

    Exchange begin(SimMember at, String line) {
      return traffic.begin(at, line.replace("<x", x).replace("<y", y).replace("<r", r));
    }

    @Override
    public String toString() {
      return "%d hops after the beginning of %s with %s".formatted(moment, transaction, roles);
    }
  }

  private static SimMember node(CommitScene s, char letter) {
    return List.of(s.a, s.b, s.c).get(letter - 'A');
  }

  /**
   * Returns when the fault is due.
   *
   * @param share which of the cases an ordinary build runs; each share has all moments and roles
   */
  private static List<Case> begin(CommitScene s, int share) {
    List<Case> cases = new ArrayList<>();
    for (int moment = MOMENTS - 1; moment >= 0; moment--) {
      for (Roles roles : Roles.ALL) {
        long turn = moment + Roles.ALL.indexOf(roles) + s.simulation.seed();
        Work work = Work.ALL.get(Math.floorMod(turn, Work.ALL.size()));
        if ((turn + share) % STRIDE == 0) {
          cases.add(new Case(s, roles, work, moment, turn % 2 == 0));
        }
      }
    }
    cases.forEach(each -> each.begin(s.b, each.work.beginning));
    awaitAnswers(s, cases);
    int moment = MOMENTS - 1;
    for (Case each : cases) {
      s.pass((long) (moment - each.moment) * HOP_MILLIS);
      moment = each.moment;
      each.transaction = each.begin(node(s, each.roles.client), each.work.transaction);
    }
    s.pass(HOP_MILLIS - 1);
    assertThat(cases)
        .filteredOn(each -> each.moment == MOMENTS - 1)
        .allMatch(each -> each.transaction.answer().isDone(), "has ended before the fault");
    return cases;
  }

  private static void awaitAnswers(CommitScene s, List<Case> cases) {
    s.simulation.runUntil(
        "all answers",
        Duration.ofSeconds(10),
        () -> cases.stream().allMatch(each -> each.traffic.hasEnded()));
  }

  /** Half of the cases have no reader, so that nothing but the nodes ends their transactions. */
  private static List<Exchange> readAndWrite(List<Case> cases, SimMember at) {
    List<Exchange> reads = new ArrayList<>();
    for (Case each : cases) {
      if (each.hasReaders) {
        reads.add(each.begin(at, each.work.readX));
        reads.add(each.begin(at, each.work.readY));
        each.begin(at, "SET <r 1");
      }
    }
    return reads;
  }

  private static void check(CommitScene s, List<Case> cases) {
    s.endFaults();
    awaitAnswers(s, cases);
    List<Exchange> reads = new ArrayList<>();
    for (Case each : cases) {
      reads.add(each.begin(s.a, each.work.readX));
      reads.add(each.begin(s.b, each.work.readY));
    }
    awaitAnswers(s, cases);
    assertThat(reads).allMatch(read -> read.answer().isDone());
    cases.forEach(each -> each.traffic.checkIsAsOnOneServerThatFails());
    s.awaitEmptyTables();
    s.checkNoIntentStays();
  }

  /** In turn: three nodes, five with three replicas, and five with five. */
  private static void faults(int firstTurn, int share, BiConsumer<CommitScene, SimMember> fault) {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          int turn = (simulation.schedule().variant("layout", List.of(2, 0, 1)) + firstTurn) % 3;
          CommitScene s = new CommitScene(simulation, turn == 0 ? 3 : 5, turn == 2 ? 5 : 3);
          List<Case> cases = begin(s, share);
          fault.accept(s, s.a);
          List<Exchange> reads = readAndWrite(cases, s.c);
          s.pass(FAULT_MILLIS);
          assertThat(reads).allMatch(read -> read.answer().isDone() && read.millis() < 1600);
          check(s, cases);
          assertThat(cases)
              .filteredOn(each -> each.roles.decidesElsewhere())
              .noneMatch(each -> each.transaction.answer().outcome() == Answer.Outcome.UNKNOWN);
        });
  }

  @Test
  void crashAtEachMoment() {
    faults(1, 0, (_, node) -> node.crash());
  }

  @Test
  void pauseAtEachMoment() {
    faults(0, 1, (_, node) -> node.pause());
  }

  @Test
  void cutAtEachMoment() {
    faults(0, 2, CommitScene::cutOff);
  }

  /** B is killed while it resolves the write intents of A, or takes over its slots. */
  @Test
  void twoCrashesInTurnAtEachMoment() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          CommitScene s = new CommitScene(simulation, 5, 5);
          List<Case> cases = begin(s, 3);
          s.a.crash();
          var _ = readAndWrite(cases, s.c);
          s.pass(simulation.newRandom().nextInt(700));
          s.b.crash();
          s.pass(FAULT_MILLIS);
          check(s, cases);
        });
  }
}
