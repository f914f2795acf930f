package dev.rondo.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The search and its reduction, on scenarios that have only a schedule. */
final class SearchTest {
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private final List<String> played = Collections.synchronizedList(new ArrayList<>());

  private Scenario scenario(String name, Consumer<Simulation> body) {
    return new Scenario("SomeSimulationTest", name, body.andThen(_ -> played.add(name)));
  }

  private boolean search(int runs, boolean keepsGoing, Scenario... scenarios) {
    AtomicInteger left = new AtomicInteger(runs);
    return new Search(
            List.of(scenarios),
            new Search.Options(1000, 1, 1, keepsGoing, () -> left.getAndDecrement() > 0),
            new PrintStream(output, true, StandardCharsets.UTF_8))
        .run();
  }

  private static Consumer<Simulation> enumerationOf(int size) {
    return simulation -> simulation.schedule().enumerated(Collections.nCopies(size, "schedule"));
  }

  /** The numbers of those of twenty steps that a run plays. */
  private static List<Integer> steps(Simulation simulation) {
    return IntStream.range(0, 20)
        .filter(step -> simulation.schedule().plays("s" + step, "fault " + step))
        .boxed()
        .toList();
  }

  private static void failIfBothArePlayed(Simulation simulation) {
    assertThat(steps(simulation).containsAll(List.of(3, 16))).isFalse();
  }

  @Test
  void seedsGoToScenariosWithNewSchedules() {
    assertThat(
            search(
                600,
                false,
                scenario("fixed", _ -> {}),
                scenario("small", enumerationOf(24)),
                scenario("large", enumerationOf(10_000))))
        .isTrue();

    int large = Collections.frequency(played, "large");
    assertThat(large).isGreaterThan(500);
    assertThat(Collections.frequency(played, "small")).isBetween(24, 50);
    assertThat(Collections.frequency(played, "fixed")).isBetween(5, 15);
    assertThat(output.toString(StandardCharsets.UTF_8))
        .contains("small: 24 of 24 enumerated (100.00%)")
        .contains("large: " + large + " of 10000 enumerated")
        .contains("played 600 seeds from 1000 on, in 3 of 3 scenarios; 0 failed");
  }

  @Test
  void failureEndsTheSearchAndIsReduced() {
    Scenario failing = scenario("failing", SearchTest::failIfBothArePlayed);

    assertThat(search(100, false, failing, scenario("other", enumerationOf(1000)))).isFalse();

    assertThat(Collections.frequency(played, "other")).isLessThan(2);
    assertThat(output.toString(StandardCharsets.UTF_8))
        .contains("seed 1000 failed", "reduced from 20 steps to 2", "fault 16")
        .contains("scripts/dev/simulate --test failing --seed 1000 --steps s3,s16\n");
    assertThat(failing.run(1000, Set.of("s3", "s16")).failure()).isNotNull();
  }

  @Test
  void otherScenariosCanKeepGoing() {
    Scenario failing = scenario("failing", SearchTest::failIfBothArePlayed);

    assertThat(search(100, true, failing, scenario("other", enumerationOf(1000)))).isFalse();

    assertThat(Collections.frequency(played, "other")).isEqualTo(99);
  }

  @Test
  void reductionKeepsToTheCheckThatFailed() {
    Scenario scenario =
        scenario(
            "two checks",
            simulation -> {
              List<Integer> steps = steps(simulation);
              assertThat(steps).contains(7);
              assertThat(steps).doesNotContain(12);
            });

    assertThat(new Reduction(scenario.run(1, null)).steps()).containsExactly("s7", "s12");
  }

  @Test
  void failureThatNeedsNoStepIsReducedToNone() {
    Scenario scenario = scenario("always", simulation -> assertThat(steps(simulation)).isNull());

    assertThat(new Reduction(scenario.run(1, null))).asString().endsWith("--steps none");
  }

  @Test
  void seedsContinueUntilEachVariantWasPlayed() {
    Seeds.run(
        Seeds.count(1, 1),
        simulation -> played.add(simulation.schedule().variant("size", List.of("5", "3", "4"))));

    assertThat(played).containsExactly("3", "4", "5");
  }

  @Test
  void collectedScenariosAreNotPlayed() {
    List<Scenario> scenarios =
        Seeds.collect(() -> Seeds.run(Seeds.count(1), _ -> played.add("played")));

    assertThat(scenarios)
        .extracting(Scenario::method)
        .containsExactly("collectedScenariosAreNotPlayed");
    assertThat(played).isEmpty();
  }
}
