package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.server.command.CommandHarness.SettableClock;
import dev.rondo.server.simulation.RegionalHistory.Kind;
import dev.rondo.server.simulation.RegionalHistory.Write;
import dev.rondo.storage.entry.ConflictingElements;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.RangeDifference;
import dev.rondo.storage.entry.RangeLimits;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.VectorClock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Real commands on all types in two and three regions, with both rules for deletions and with none:
 * the laws of {@code cluster/REGIONS.md}, "Merging".
 */
final class MergeLawsSimulationTest {
  private static final int HISTORIES = 150;
  private static final int WINDOW_MILLIS = 50;
  private static final RangeLimits SMALL_RANGES = new RangeLimits(0, 4, 64, 1 << 20, 1 << 25);

  private record World(
      List<LoneLeaseholder> regions,
      SettableClock clock,
      @Nullable Boolean rule,
      RandomGenerator random) {
    boolean isFinal() {
      return Boolean.TRUE.equals(rule);
    }
  }

  private static void histories(
      Simulation simulation,
      String prefix,
      Consumer<RegionalHistory> play,
      BiConsumer<World, RegionalHistory> check) {
    SettableClock clock = new SettableClock();
    RandomGenerator random = simulation.newRandom();
    for (Boolean isFinal : Arrays.asList(false, true, null)) {
      List<LoneLeaseholder> all =
          IntStream.rangeClosed(1, 3)
              .mapToObj(region -> new LoneLeaseholder(region, clock, isFinal))
              .toList();
      try {
        for (int i = 0; i < HISTORIES; i++) {
          World world = new World(all.subList(0, 2 + i % 2), clock, isFinal, random);
          RegionalHistory history = new RegionalHistory(prefix + i, world.regions(), clock, random);
          try {
            play.accept(history);
            history.heal();
            if (!history.writes.isEmpty()) {
              check.accept(world, history);
            }
          } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(
                "%s%nwith final deletion %s:%s".formatted(e, isFinal, history), e);
          }
        }
      } finally {
        all.forEach(LoneLeaseholder::close);
      }
    }
  }

  @Test
  void acknowledgedWritesGiveOneRowInAnyOrder() {
    Seeds.run(
        Seeds.count(4, 40),
        simulation ->
            histories(
                simulation,
                LoneLeaseholder.LATEST,
                history -> history.play(false),
                (world, history) -> {
                  Entry merged = world.regions().getFirst().row(history.key);
                  checkAnyOrder(world, history);
                  assertThat(merged.version().isContested()).as("contested").isFalse();
                  checkTtl(history, merged);
                  checkDeletions(world, history, merged);
                }));
  }

  @Test
  void regionsAgreeAlthoughKeysExpireBesideConcurrentWrites() {
    Seeds.run(
        Seeds.count(4, 40),
        simulation ->
            histories(
                simulation,
                LoneLeaseholder.LATEST,
                history -> history.play(true),
                (world, history) -> {
                  world.regions().forEach(region -> region.sweep(history.key));
                  checkRegionsAgree(world, history);
                  checkLastCreation(world, history, world.regions().getFirst().row(history.key));
                }));
  }

  @Test
  void countersHaveEachIncrementThatNoResetHasSeen() {
    Seeds.run(
        Seeds.count(4, 40),
        simulation ->
            histories(
                simulation,
                counterPrefix(simulation),
                RegionalHistory::playCounter,
                (world, history) -> {
                  checkAnyOrder(world, history);
                  checkTotal(world, history);
                  checkTtl(history, world.regions().getFirst().row(history.key));
                }));
  }

  @Test
  void aRateLimitKeepsWhatItRenewsAndForgetsWhatHasExpired() {
    Seeds.run(
        Seeds.count(2, 40),
        simulation ->
            histories(
                simulation,
                counterPrefix(simulation),
                history -> history.playLimit(WINDOW_MILLIS),
                (world, history) -> {
                  checkRegionsAgree(world, history);
                  checkWindow(world, history);
                }));
  }

  @Test
  void regionsAgreeOnAnyCommandsUnderTheCounterRule() {
    Seeds.run(
        Seeds.count(4, 40),
        simulation -> {
          boolean expires = simulation.schedule().variant("expiry", List.of(false, true));
          histories(
              simulation,
              counterPrefix(simulation),
              history -> history.play(expires),
              (world, history) -> {
                world.regions().forEach(region -> region.sweep(history.key));
                checkRegionsAgree(world, history);
              });
        });
  }

  /** Counters add up under the rule, and without one. */
  private static String counterPrefix(Simulation simulation) {
    return simulation.schedule().variant("rule", List.of(SimMember.COUNTER, "k"));
  }

  private static long totalOf(World world, RegionalHistory history) {
    boolean isHash = history.writes.stream().anyMatch(write -> write.command().startsWith("H"));
    String total =
        world.regions().getFirst().ask((isHash ? "HGET %s a" : "GET %s").formatted(history.key));
    return total.equals(Answer.NIL) ? 0 : Long.parseLong(total);
  }

  /** An increment must count if its own region has renewed it, and may if all together have. */
  private static void checkWindow(World world, RegionalHistory history) {
    long counted = totalOf(world, history);
    long possible = renewed(world, history, _ -> true);
    if (world.regions().size() == 2) { // with three, a renewal may bring expired increments back
      assertThat(counted & ~possible).as("increments in %d that have expired", counted).isZero();
    }
    for (int i = 0; i < world.regions().size(); i++) {
      int region = i;
      long certain = renewed(world, history, write -> write.region() == region);
      assertThat(certain & ~counted).as("increments that %d lacks", counted).isZero();
    }
  }

  /** The sum of some increments since the last pause that was longer than the window. */
  private static long renewed(World world, RegionalHistory history, Predicate<Write> wanted) {
    long sum = 0;
    long nextMillis = world.clock().millis();
    for (int i = history.writes.size() - 1; i >= 0; i--) {
      Write write = history.writes.get(i);
      if (write.command().contains("INCR")
          && wanted.test(write)
          && nextMillis - write.atMillis() <= WINDOW_MILLIS) {
        sum += 1L << i;
        nextMillis = write.atMillis();
      }
    }
    return sum;
  }

  /** A final deletion also ends increments that it has not seen, but only concurrent ones. */
  private static void checkTotal(World world, RegionalHistory history) {
    long counted = totalOf(world, history);
    long certain = 0;
    long possible = 0;
    for (int i = 0; i < history.writes.size(); i++) {
      Write write = history.writes.get(i);
      if (write.command().matches("H?INCR\\S+ \\S+ (?!b ).*")
          && history.writes.stream().noneMatch(reset -> isReset(reset) && reset.hasSeen(write))) {
        boolean mayYield =
            world.isFinal()
                && history.writes.stream()
                    .anyMatch(end -> end.kind() == Kind.DELETION && !write.hasSeen(end));
        possible |= 1L << i;
        certain |= mayYield ? 0 : 1L << i;
      }
    }
    assertThat(counted & ~possible).as("increments in %d that were reset", counted).isZero();
    assertThat(certain & ~counted).as("increments that %d lacks", counted).isZero();
  }

  private static boolean isReset(Write write) {
    return write.kind() == Kind.DELETION || write.command().matches("(H?SET|HDEL) .*");
  }

  private static void checkAnyOrder(World world, RegionalHistory history) {
    checkRegionsAgree(world, history);
    String merged = describe(world.regions().getFirst().row(history.key));
    for (int order = 0; order < 3; order++) {
      assertThat(describe(mergedInAnyOrder(history, world.random()))).isEqualTo(merged);
    }
  }

  private static void checkRegionsAgree(World world, RegionalHistory history) {
    List<String> rows =
        world.regions().stream().map(region -> describe(region.row(history.key))).toList();
    assertThat(rows.stream().distinct().count())
        .as("the rows of the regions:%n%s", String.join("\n", rows))
        .isEqualTo(1);
  }

  /** Merges all writes, some of them twice, in a random order and grouping. */
  private static Entry mergedInAnyOrder(RegionalHistory history, RandomGenerator random) {
    List<Entry> rows = new ArrayList<>(history.writes.stream().map(Write::row).toList());
    rows.addAll(history.shuffled(rows).subList(0, rows.size() / 2));
    while (rows.size() > 1) {
      Entry one = rows.remove(random.nextInt(rows.size()));
      Entry other = rows.remove(random.nextInt(rows.size()));
      rows.add(random.nextBoolean() ? one.merge(other) : mergedInRanges(one, other));
    }
    return rows.getFirst();
  }

  /** Merges as large collections do. */
  private static Entry mergedInRanges(Entry one, Entry other) {
    boolean areCollections =
        one.elements() instanceof MapElements
            && other.elements() instanceof MapElements
            && one.type() == other.type();
    if (!areCollections || one.version().compare(other.version()) != VectorClock.Order.CONCURRENT) {
      return one.merge(other);
    }
    RangeDifference difference =
        new RangeDifference(one.fitting(1), other.fitting(1), SMALL_RANGES);
    while (!difference.isComplete()) {
      difference.compareLocally();
    }
    return difference.result().inMemory();
  }

  private static void checkTtl(RegionalHistory history, Entry merged) {
    if (merged.isTombstone()) {
      return;
    }
    List<Dot> dots = dotsOf(merged.elements());
    List<Write> survivors =
        history.writes.stream().filter(write -> dots.contains(dotOf(write))).toList();
    if (merged.expiryHybridTime() != 0) {
      Write setter =
          history.writes.stream()
              .filter(write ->
                  write.kind() != Kind.WRITE_BACK
                      && dotOf(write).hybridTime() == merged.expiryHybridTime())
              .min(
                  (one, other) -> Boolean.compare(one.kind() != Kind.TTL, other.kind() != Kind.TTL))
              .orElseThrow();
      assertThat(setter.kind()).as("the command that has decided the TTL").isEqualTo(Kind.TTL);
      boolean hasEnded =
          history.writes.stream()
              .filter(end -> end.row().isTombstone() && end.kind() != Kind.WRITE_BACK)
              .anyMatch(end -> hasEnded(history, setter, end));
      assertThat(hasEnded).as("the TTL is that of a generation that has ended").isFalse();
    }
    for (Write write : survivors) {
      if (history.writes.stream()
          .noneMatch(later -> !later.equals(write) && later.hasSeen(write))) {
        assertThat(merged.expiryHybridTime())
            .as("the TTL of a surviving update")
            .isGreaterThanOrEqualTo(write.row().expiryHybridTime());
      }
    }
  }

  /**
   * Whether a removal of the key has seen a write, and each later one has seen it or the removal.
   */
  private static boolean hasEnded(RegionalHistory history, Write write, Write end) {
    return end.hasSeen(write)
        && history.writes.stream()
            .filter(later -> later.kind() != Kind.WRITE_BACK && later.hasSeen(write))
            .allMatch(later -> end.hasSeen(later) || later.hasSeen(end));
  }

  private static void checkDeletions(World world, RegionalHistory history, Entry merged) {
    List<Write> deletions =
        history.writes.stream().filter(write -> write.kind() == Kind.DELETION).toList();
    List<Write> creations = history.writes.stream().filter(Write::creates).toList();
    if (world.isFinal()
        && creations.stream()
            .allMatch(
                creation -> deletions.stream().anyMatch(deletion -> deletion.hasSeen(creation)))) {
      assertThat(merged.isTombstone()).as("all creations are deleted, so the key is").isTrue();
    }
    for (Write creation : creations) {
      if (history.writes.stream()
          .noneMatch(later -> !later.equals(creation) && later.hasSeen(creation))) {
        assertThat(dotsOf(merged.elements()))
            .as("a creation that no write has seen")
            .contains(dotOf(creation));
      }
    }
  }

  /** A key that is created without a TTL after all others have expired stays. */
  private static void checkLastCreation(World world, RegionalHistory history, Entry merged) {
    Write last = history.writes.getLast();
    if (last.creates()
        && last.row().endMillis() == Entry.NO_EXPIRY
        && history.writes.stream()
            .allMatch(write ->
                write.equals(last)
                    || write.row().expireAtMillis() < last.row().createdMillis()
                    || !write.row().hasExpiry())) {
      assertThat(merged.isLive(world.clock().millis())).as("the last creation is live").isTrue();
    }
  }

  private static Dot dotOf(Write write) {
    Dot last = write.row().version().clock().latestDot();
    return new Dot(last.actor(), last.counter(), last.counter());
  }

  private static List<Dot> dotsOf(Elements elements) {
    List<Dot> dots = new ArrayList<>();
    forEachValue(
        elements,
        "",
        (_, element) ->
            IntStream.range(0, element.siblings()).mapToObj(element::dot).forEach(dots::add));
    return dots;
  }

  private static void forEachValue(
      Elements elements, String name, BiConsumer<String, SingleElement> action) {
    switch (elements) {
      case ConflictingElements several ->
          Arrays.stream(DataType.values())
              .forEach(type -> forEachValue(several.of(type), type + " ", action));
      case MapElements map ->
          IntStream.range(0, map.size())
              .forEach(
                  i -> action.accept(name + HexFormat.of().formatHex(map.key(i)), map.element(i)));
      default -> action.accept(name, (SingleElement) elements);
    }
  }

  /** The version, which names all siblings by their dots, the TTL, and what clients read. */
  private static String describe(Entry row) {
    // the sweeper keeps the variant, which names the contents that it has freed
    Object version = row.hasLapsed() ? row.version().clock() : row.version();
    String text =
        "%s %s %s until %d, set at %d"
            .formatted(
                version,
                row.version().history(),
                row.type(),
                row.expireAtMillis(),
                row.expiryHybridTime());
    if (row.type() == DataType.STRING && !row.isTombstone()) {
      return text + " value " + Arrays.hashCode(row.stringValue());
    }
    int[] hash = {0};
    forEachValue(
        row.shownElements(),
        "",
        (name, element) ->
            IntStream.range(0, element.siblings())
                .forEach(
                    i -> hash[0] = Objects.hash(hash[0], name, Arrays.hashCode(element.value(i)))));
    return text + " elements " + hash[0];
  }
}
