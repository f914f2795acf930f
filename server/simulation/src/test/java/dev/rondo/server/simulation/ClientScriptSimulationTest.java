package dev.rondo.server.simulation;

import static dev.rondo.cluster.Level.Named.LOCAL_QUORUM;
import static dev.rondo.cluster.Level.Named.ONE;
import static dev.rondo.cluster.Level.Named.QUORUM;
import static dev.rondo.cluster.Level.Named.SERIAL;
import static dev.rondo.server.simulation.Fault.CALM;
import static dev.rondo.server.simulation.Fault.CUT_ONE_LINK;
import static dev.rondo.server.simulation.Fault.CUT_ONE_WAY;
import static dev.rondo.server.simulation.Fault.DEAFEN;
import static dev.rondo.server.simulation.Fault.DELAY;
import static dev.rondo.server.simulation.Fault.DROP;
import static dev.rondo.server.simulation.Fault.FLUSH;
import static dev.rondo.server.simulation.Fault.LOSE_POWER;
import static dev.rondo.server.simulation.Fault.MUTE;
import static dev.rondo.server.simulation.Fault.PARTITION;
import static dev.rondo.server.simulation.Fault.PAUSE;
import static dev.rondo.server.simulation.Fault.PURGE;
import static dev.rondo.server.simulation.Fault.RESTART;
import static dev.rondo.server.simulation.Fault.RESTORE;
import static dev.rondo.server.simulation.Fault.SEVER;
import static dev.rondo.server.simulation.Fault.VANISH;

import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.server.simulation.FaultInjector.Shape;
import dev.rondo.storage.Effort;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Short scripts, judged only by what their clients see. A seed names a schedule, and the next
 * scripts of that schedule's enumeration.
 */
final class ClientScriptSimulationTest {
  /** So many scripts of a seed are about some subjects. */
  private record Share(List<Subject> subjects, int scripts) {}

  private static final List<Share> OF_ONE_NODE =
      List.of(
          new Share(Subject.OF_ONE_KEY, Effort.of(30, 200)),
          new Share(Subject.OF_SEVERAL_KEYS, Effort.of(10, 50)));
  private static final List<Share> MERGED = List.of(new Share(Subject.MERGED, Effort.of(50, 200)));
  private static final List<Share> BANKS =
      List.of(new Share(List.of(Subject.BANK, Subject.SPREAD_BANK), Effort.of(30, 200)));

  /** How many of a seed's failed scripts are printed. */
  private static final int SHOWN = Integer.getInteger("rondo.simulation.shown", 3);

  private static final int SMALL_SET = 30;
  private static final int LARGE_SET_SEEDS = 4;

  /** Without fallback nodes, each acknowledged write has a majority, whatever is cut. */
  private static final Shape THREE = Shape.of(3, 3, QUORUM);

  private static final Shape FIVE = Shape.of(5, 5, QUORUM);

  private static final List<Step> CUTS = PARTITION.of("A", "B", "C");

  private static final List<Step> OF_LINKS =
      join(
          CUT_ONE_LINK.of("AB", "AC", "BC"),
          CUT_ONE_WAY.of("AB", "BA", "AC", "CA"),
          SEVER.of("AB", "BA", "AC"),
          DELAY.of("AB", "BA", "AC"),
          DROP.of("A", "B"),
          MUTE.of("A", "B"),
          DEAFEN.of("A", "B"));

  private static final List<Step> OF_PROCESSES =
      join(PAUSE.of("A", "B"), VANISH.of("A", "B", "C"), RESTART.of("A", "B", "C"));

  private static final List<Step> THAT_KEEP_DISKS = join(CUTS, OF_LINKS, OF_PROCESSES);

  private static final List<Step> OF_FIVE =
      join(THAT_KEEP_DISKS, PARTITION.of("AB", "AC", "AD", "AE", "BC", "DE"), DELAY.of("AD", "AE"));

  @SafeVarargs
  private static <T> List<T> join(List<T>... lists) {
    Stream.Builder<T> all = Stream.builder();
    for (List<T> list : lists) {
      list.forEach(all);
    }
    return all.build().toList();
  }

  /** The failed scripts of a seed. */
  private static List<String> play(
      Simulation simulation,
      Shape shape,
      List<FaultSchedule> schedules,
      List<Share> shares,
      Function<Transcript, @Nullable String> judge) {
    long seed = simulation.seed();
    FaultSchedule schedule = simulation.schedule().enumerated(schedules);
    // each schedule begins elsewhere in its enumeration
    long round =
        Math.abs(Math.floorDiv(seed - 1, schedules.size()) + (seed - 1) % schedules.size());
    simulation.schedule().distinguish("the scripts of round " + round);
    FaultInjector injector = new FaultInjector(simulation, shape);
    if (shares.equals(MERGED)) { // a write must survive a deletion that has not seen it
      injector.cluster.members.forEach(member -> member.areDeletionsFinal = false);
    }
    List<ClientScript> scripts = new ArrayList<>();
    for (Share share : shares) {
      for (int i = 0; i < share.scripts(); i++) {
        long place = round * share.scripts() + i;
        scripts.add(
            ClientScript.at(
                place, scripts.size(), share.subjects(), schedule, injector.letters(), seed));
      }
    }
    return new ScenarioRunner(injector, schedule.playedIn(simulation.schedule()), scripts)
        .play(judge);
  }

  private static void assertNone(List<String> failed) {
    if (!failed.isEmpty()) {
      throw new AssertionError(
          "%d scripts failed; -D%s=N plays one alone, and -D%s=N traces it%n%s"
              .formatted(
                  failed.size(),
                  ScenarioRunner.SCRIPT,
                  ScenarioRunner.TRACE,
                  String.join("", failed.subList(0, Math.min(SHOWN, failed.size())))));
    }
  }

  private static void actAsOneNode(
      Simulation simulation, Shape shape, List<FaultSchedule> schedules) {
    assertNone(play(simulation, shape, schedules, OF_ONE_NODE, Transcript::unlikeOneNode));
  }

  /** An ordinary build plays {@code seeds} schedules, and a full one also all of a small set. */
  private static Seeds.Count count(int seeds, List<FaultSchedule> schedules) {
    return Seeds.count(seeds, schedules.size() <= SMALL_SET ? schedules.size() : LARGE_SET_SEEDS);
  }

  private static void actAsOneNode(int seeds, Shape shape, List<FaultSchedule> schedules) {
    Seeds.run(count(seeds, schedules), simulation -> actAsOneNode(simulation, shape, schedules));
  }

  private static void areMerged(int seeds, Shape shape, List<FaultSchedule> schedules) {
    Seeds.run(
        count(seeds, schedules),
        simulation ->
            assertNone(play(simulation, shape, schedules, MERGED, MergedValue::mistakeIn)));
  }

  @Test
  void linearizableUnderTwoPartitions() {
    List<FaultSchedule> eachNodeFirstAndSecond =
        Stream.of(PARTITION.of("A", "B"), PARTITION.of("B", "C"), PARTITION.of("C", "A"))
            .map(FaultSchedule::of)
            .toList();
    List<FaultSchedule> schedules =
        Effort.IS_FULL ? FaultSchedule.all(CUTS, 2, 2) : eachNodeFirstAndSecond;
    actAsOneNode(schedules.size(), THREE, schedules);
  }

  @Test
  void linearizableUnderAnyFaults() {
    // the kinds of faults that no other schedule of an ordinary build has
    FaultSchedule rare =
        FaultSchedule.of(join(SEVER.of("AB"), MUTE.of("A"), DELAY.of("BA"), PAUSE.of("A")));
    List<FaultSchedule> schedules =
        Effort.IS_FULL ? FaultSchedule.all(THAT_KEEP_DISKS, 1, 3) : List.of(rare);
    actAsOneNode(1, THREE, schedules);
  }

  @Test
  void linearizableWithFiveReplicas() {
    actAsOneNode(1, FIVE, FaultSchedule.all(OF_FIVE, 1, Effort.of(1, 3)));
  }

  @Test
  void linearizableAfterAPowerFailure() {
    List<FaultSchedule> schedules =
        FaultSchedule.all(join(CUTS, LOSE_POWER.of("A", "B", "C")), 2, 2).stream()
            .filter(schedule -> schedule.steps().stream().filter(Step::losesData).count() == 1)
            .toList();
    actAsOneNode(3, THREE, schedules);
  }

  @Test
  void linearizableWithAnOldDisk() {
    Step purge = PURGE.of("A").getFirst().lasting(FaultInjector.PURGE_MILLIS, false);
    List<FaultSchedule> schedules =
        join(CALM.of("A"), CUTS).stream()
            .flatMap(first -> Stream.of(List.of(first, purge), List.of(first)))
            .flatMap(before ->
                RESTORE.of("A", "B", "C").stream()
                    .map(restore -> FaultSchedule.of(join(before, List.of(restore)))))
            .toList();
    actAsOneNode(1, THREE, schedules);
  }

  /** The copy is too recent for the marks, and only one other node has the writes since. */
  @Test
  void linearizableWithARecentCopy() {
    actAsOneNode(1, THREE, List.of(FaultSchedule.of(join(PARTITION.of("C"), RESTORE.of("A")))));
  }

  @Test
  void linearizableAcrossAFlush() {
    List<FaultSchedule> schedules =
        join(CUTS, OF_PROCESSES).stream()
            .flatMap(fault ->
                FLUSH.of("A", "B").stream().map(to -> FaultSchedule.of(List.of(fault, to))))
            .toList();
    actAsOneNode(1, THREE, schedules);
  }

  /** The two nodes are one replica and a node that could stand in for the others. */
  @Test
  void linearizableWhenAPartitionLeavesKeysWithoutAMajority() {
    actAsOneNode(
        1, Shape.of(5, 3, QUORUM), FaultSchedule.all(PARTITION.of("AD", "BD", "AB", "CD"), 1, 2));
  }

  /** With {@code sloppy-quorum yes}, only SERIAL promises one order. */
  @Test
  void linearizableInAStorm() {
    List<Shape> shapes =
        List.of(THREE, FIVE, Shape.of(5, 3, SERIAL).sloppy(), Shape.of(5, 3, QUORUM));
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          Shape shape = simulation.schedule().variant("shape", shapes);
          List<Step> faults = shape.nodes() == 3 ? THAT_KEEP_DISKS : OF_FIVE;
          actAsOneNode(
              simulation, shape, List.of(FaultSchedule.storm(faults, simulation.newRandom())));
        });
  }

  @Test
  void linearizableInAStormThatLosesData() {
    List<Step> losses = join(LOSE_POWER.of("A", "B", "C"), RESTORE.of("A", "B", "C"));
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          FaultSchedule schedule =
              FaultSchedule.storm(join(THAT_KEEP_DISKS, losses, losses), simulation.newRandom());
          actAsOneNode(
              simulation,
              simulation.schedule().variant("shape", List.of(FIVE, THREE)),
              List.of(schedule));
        });
  }

  @Test
  void writesAtOneAreMerged() {
    Shape shape = new Shape(3, 3, List.of(""), QUORUM, ONE);
    areMerged(1, shape, FaultSchedule.all(join(CUTS, VANISH.of("A"), MUTE.of("A")), 1, 2));
  }

  @Test
  void writesToFallbackNodesAreMerged() {
    areMerged(
        1,
        Shape.of(5, 3, QUORUM).sloppy(),
        FaultSchedule.all(PARTITION.of("AD", "BD", "AB", "CD"), 1, 2));
  }

  @Test
  void writesOfTwoDataCentresAreMerged() {
    Shape shape = new Shape(6, 3, List.of("east", "west"), LOCAL_QUORUM, LOCAL_QUORUM);
    areMerged(1, shape, FaultSchedule.all(PARTITION.of("ABC", "A", "D"), 1, 2));
  }

  private static void areWhole(FaultSchedule schedule) {
    Seeds.run(
        Seeds.count(1),
        simulation ->
            assertNone(
                play(simulation, THREE, List.of(schedule), BANKS, Transcript::unlikeOneNode)));
  }

  /** The keys of a failed transaction must not merge one by one. */
  @Test
  void failedTransactionIsNotTorn() {
    areWhole(FaultSchedule.of(PARTITION.of("A")));
  }

  /** A later write must not take one key of a failed transaction to the other replicas. */
  @Test
  void noHalfOfATransactionOutlivesItsCoordinator() {
    areWhole(
        FaultSchedule.of(
            join(List.of(DROP.of("A").getFirst().lasting(300, false)), VANISH.of("A"))));
  }
}
