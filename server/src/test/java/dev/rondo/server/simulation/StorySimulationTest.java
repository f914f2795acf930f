package dev.rondo.server.simulation;

import static dev.rondo.cluster.keyspace.Level.Named.LOCAL_QUORUM;
import static dev.rondo.cluster.keyspace.Level.Named.ONE;
import static dev.rondo.cluster.keyspace.Level.Named.QUORUM;
import static dev.rondo.cluster.keyspace.Level.Named.SERIAL;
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
import dev.rondo.server.simulation.Stage.Shape;
import dev.rondo.storage.Effort;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Short stories, judged only by what their clients see. A seed names a plot, and the next stories
 * of that plot's enumeration.
 */
final class StorySimulationTest {
  /** So many stories of a seed are about some subjects. */
  private record Cast(List<Subject> subjects, int stories) {}

  private static final List<Cast> OF_ONE_NODE =
      List.of(
          new Cast(Subject.OF_ONE_KEY, Effort.of(30, 200)),
          new Cast(Subject.OF_SEVERAL_KEYS, Effort.of(10, 50)));
  private static final List<Cast> MERGED = List.of(new Cast(Subject.MERGED, Effort.of(50, 200)));
  private static final List<Cast> BANKS =
      List.of(new Cast(List.of(Subject.BANK, Subject.SPREAD_BANK), Effort.of(30, 200)));

  /** How many of a seed's failed stories are printed. */
  private static final int SHOWN = Integer.getInteger("rondo.simulation.shown", 3);

  /** A prime: its multiples visit all plots, and neighbours differ everywhere. */
  private static final long STRIDE = 1_000_003;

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

  /** The failed stories of a seed. */
  private static List<String> play(
      Simulation simulation,
      Shape shape,
      List<Plot> plots,
      List<Cast> casts,
      Function<Transcript, @Nullable String> judge) {
    long seed = simulation.seed();
    Plot plot = plots.get(Math.floorMod((seed - 1) % plots.size() * STRIDE, plots.size()));
    // each plot begins elsewhere in its enumeration
    long round = Math.abs(Math.floorDiv(seed - 1, plots.size()) + (seed - 1) % plots.size());
    Stage stage = new Stage(simulation, shape);
    List<Story> stories = new ArrayList<>();
    for (Cast cast : casts) {
      for (int i = 0; i < cast.stories(); i++) {
        long place = round * cast.stories() + i;
        stories.add(Story.at(place, stories.size(), cast.subjects(), plot, stage.letters(), seed));
      }
    }
    return new Performance(stage, plot, stories).play(judge);
  }

  private static void assertNone(List<String> failed) {
    if (!failed.isEmpty()) {
      throw new AssertionError(
          "%d stories failed; -D%s=N plays one alone, and -D%s=N traces it%n%s"
              .formatted(
                  failed.size(),
                  Performance.STORY,
                  Performance.TRACE,
                  String.join("", failed.subList(0, Math.min(SHOWN, failed.size())))));
    }
  }

  private static void actAsOneNode(Simulation simulation, Shape shape, List<Plot> plots) {
    assertNone(play(simulation, shape, plots, OF_ONE_NODE, Transcript::unlikeOneNode));
  }

  private static void actAsOneNode(int seeds, Shape shape, List<Plot> plots) {
    Seeds.run(Seeds.count(seeds, seeds), simulation -> actAsOneNode(simulation, shape, plots));
  }

  private static void areMerged(int seeds, Shape shape, List<Plot> plots) {
    Seeds.run(
        Seeds.count(seeds),
        simulation -> assertNone(play(simulation, shape, plots, MERGED, MergedValue::mistakeIn)));
  }

  @Test
  void storiesOfTwoCuts() {
    List<Plot> eachNodeFirstAndSecond =
        Stream.of(PARTITION.of("A", "B"), PARTITION.of("B", "C"), PARTITION.of("C", "A"))
            .map(Plot::of)
            .toList();
    List<Plot> plots = Effort.IS_FULL ? Plot.all(CUTS, 2, 2) : eachNodeFirstAndSecond;
    actAsOneNode(plots.size(), THREE, plots);
  }

  @Test
  void storiesOfAnyFaults() {
    // the kinds of faults that no other plot of an ordinary build has
    Plot rare = Plot.of(join(SEVER.of("AB"), MUTE.of("A"), DELAY.of("BA"), PAUSE.of("A")));
    List<Plot> plots = Effort.IS_FULL ? Plot.all(THAT_KEEP_DISKS, 1, 3) : List.of(rare);
    actAsOneNode(Effort.of(1, 2), THREE, plots);
  }

  @Test
  void storiesOfFiveReplicas() {
    actAsOneNode(1, FIVE, Plot.all(OF_FIVE, 1, Effort.of(1, 3)));
  }

  @Test
  void storiesOfAPowerFailure() {
    List<Plot> plots =
        Plot.all(join(CUTS, LOSE_POWER.of("A", "B", "C")), 2, 2).stream()
            .filter(plot -> plot.steps().stream().filter(Step::losesData).count() == 1)
            .toList();
    actAsOneNode(Effort.of(3, 4), THREE, plots);
  }

  @Test
  void storiesOfAnOldDisk() {
    Step purge = PURGE.of("A").get(0).lasting(Stage.PURGE_MILLIS, false);
    List<Plot> plots =
        join(CALM.of("A"), CUTS).stream()
            .flatMap(first -> Stream.of(List.of(first, purge), List.of(first)))
            .flatMap(
                before ->
                    RESTORE.of("A", "B", "C").stream()
                        .map(restore -> Plot.of(join(before, List.of(restore)))))
            .toList();
    actAsOneNode(1, THREE, plots);
  }

  /** The copy is too recent for the marks, and only one other node has the writes since. */
  @Test
  void storiesOfARecentCopy() {
    actAsOneNode(1, THREE, List.of(Plot.of(join(PARTITION.of("C"), RESTORE.of("A")))));
  }

  @Test
  void storiesOfAFlush() {
    List<Plot> plots =
        join(CUTS, OF_PROCESSES).stream()
            .flatMap(fault -> FLUSH.of("A", "B").stream().map(to -> Plot.of(List.of(fault, to))))
            .toList();
    actAsOneNode(1, THREE, plots);
  }

  /** With fallback nodes, only SERIAL promises one order. */
  @Test
  void storiesInAStorm() {
    List<Shape> shapes = List.of(THREE, FIVE, Shape.of(5, 3, SERIAL));
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          Shape shape = shapes.get(Math.floorMod(simulation.seed(), shapes.size()));
          List<Step> faults = shape.nodes() == 3 ? THAT_KEEP_DISKS : OF_FIVE;
          actAsOneNode(simulation, shape, List.of(Plot.storm(faults, simulation.newRandom())));
        });
  }

  @Test
  void storiesInAStormThatLosesData() {
    List<Step> losses = join(LOSE_POWER.of("A", "B", "C"), RESTORE.of("A", "B", "C"));
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          Plot plot = Plot.storm(join(THAT_KEEP_DISKS, losses, losses), simulation.newRandom());
          actAsOneNode(simulation, simulation.seed() % 2 == 0 ? FIVE : THREE, List.of(plot));
        });
  }

  @Test
  void writesAtOneAreMerged() {
    Shape shape = new Shape(3, 3, List.of(""), QUORUM, ONE);
    areMerged(2, shape, Plot.all(join(CUTS, VANISH.of("A"), MUTE.of("A")), 1, 2));
  }

  @Test
  void writesToFallbackNodesAreMerged() {
    areMerged(1, Shape.of(5, 3, QUORUM), Plot.all(PARTITION.of("AD", "BD", "AB", "CD"), 1, 2));
  }

  @Test
  void writesOfTwoDataCentresAreMerged() {
    Shape shape = new Shape(6, 3, List.of("east", "west"), LOCAL_QUORUM, LOCAL_QUORUM);
    areMerged(1, shape, Plot.all(PARTITION.of("ABC", "A", "D"), 1, 2));
  }

  private static void areWhole(Plot plot) {
    Seeds.run(
        Seeds.count(1),
        simulation ->
            assertNone(play(simulation, THREE, List.of(plot), BANKS, Transcript::unlikeOneNode)));
  }

  /** The keys of a failed transaction must not merge one by one. */
  @Test
  void failedTransactionIsNotTorn() {
    areWhole(Plot.of(PARTITION.of("A")));
  }

  /** A later write must not take one key of a failed transaction to the other replicas. */
  @Test
  void noHalfOfATransactionOutlivesItsCoordinator() {
    areWhole(Plot.of(join(List.of(DROP.of("A").get(0).lasting(300, false)), VANISH.of("A"))));
  }
}
