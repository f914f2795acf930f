package dev.rondo.server.simulation;

import dev.rondo.server.command.CommandHarness.SettableClock;
import dev.rondo.server.simulation.LoneLeaseholder.Sent;
import dev.rondo.storage.entry.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Random commands of several regions on one key, between late and repeated deliveries. */
final class RegionalHistory {
  /** Commands that set or clear the TTL of their key. {@code ~} is a TTL in milliseconds. */
  private static final List<String> ON_TTLS =
      List.of("PEXPIRE @ ~", "PEXPIRE @ ~", "PEXPIRE @ ~ NX", "PERSIST @");

  private static final List<String> STRINGS_WITH_TTLS =
      List.of(
          "SET @ #",
          "SET @ # PX ~",
          "SET @ # XX",
          "SET @ # XX PX ~",
          "SET @ # NX PX ~",
          "GETEX @ PX ~");

  /** A history keeps the gaps of a few terms. Before these, any write counts as possibly failed. */
  private static final int MAX_FAILOVERS = 2;

  private static final List<String> DELETIONS = List.of("DEL @", "DEL @", "PEXPIRE @ 0");

  private static final String MANY =
      IntStream.range(0, 600).mapToObj(i -> "m" + i).collect(Collectors.joining(" "));

  /** The commands of each type that leave the TTL alone. {@code %} is one of three elements. */
  private static final List<List<String>> TYPES =
      List.of(
          List.of(
              "INCR @",
              "APPEND @ #",
              "SET @ # KEEPTTL",
              "SET @ # XX KEEPTTL",
              "INCRBYFLOAT @ 1",
              "SETRANGE @ 1 #"),
          List.of(
              "SETBIT @ #0 1",
              "SETRANGE @ 70000 #",
              "APPEND @ #",
              "BITFIELD @ INCRBY u8 0 1",
              "SET @ # KEEPTTL"),
          List.of("PFADD @ #", "PFADD @ %"),
          List.of(
              "HSET @ % #",
              "HSET @ % # % #",
              "HDEL @ %",
              "HDEL @ a b c",
              "HINCRBY @ % 1",
              "HPEXPIRE @ ~ FIELDS 1 %"),
          List.of("HSET @ user " + "x".repeat(600), "HSET @ a #", "HSET @ a #", "HDEL @ user a"),
          List.of("SADD @ %", "SADD @ % #", "SREM @ %", "SREM @ a b c", "SPOP @"),
          List.of("SADD @ " + MANY, "SADD @ #", "SREM @ m1 m2 m3", "SADD @ m1", "SPOP @ 300"),
          List.of("ZADD @ # %", "ZINCRBY @ 1 %", "ZREM @ %", "ZPOPMIN @", "GEOADD @ 1 1 %"),
          List.of(
              "RPUSH @ #",
              "LPUSH @ # %",
              "LPOP @",
              "RPOP @ 3",
              "LSET @ 0 #",
              "LTRIM @ 1 -1",
              "RPUSHX @ #"),
          List.of(
              "XADD @ * f #",
              "XADD @ MAXLEN 1 * f #",
              "XTRIM @ MAXLEN 0",
              "XGROUP CREATE @ g 0 MKSTREAM",
              "XGROUP DESTROY @ g"));

  /** Resets a counter, and clears its TTL. */
  private static final String SET_TO_ZERO = "SET @ 0";

  /** The commands of a string and of a field that count. {@code ^} is a power of two. */
  private static final List<List<String>> COUNTERS =
      List.of(
          List.of("INCRBY @ ^", "INCRBY @ ^", "INCRBYFLOAT @ ^", "INCREX @ BYINT ^", SET_TO_ZERO),
          List.of(
              "HINCRBY @ a ^",
              "HINCRBY @ a ^",
              "HINCRBYFLOAT @ a ^",
              "HSET @ a 0",
              "HDEL @ a",
              "HINCRBY @ b ^"));

  /** What a write was. */
  enum Kind {
    CONTENTS,
    TTL,
    DELETION,
    WRITE_BACK
  }

  /**
   * An acknowledged write.
   *
   * @param before the row from which it was made
   * @param creates whether it found no key, and left one
   */
  record Write(
      int region,
      String command,
      Kind kind,
      @Nullable Entry before,
      boolean creates,
      Sent sent,
      long atMillis) {
    Entry row() {
      return sent.row();
    }

    boolean hasSeen(Write other) {
      return row().version().clock().covers(other.row().version().clock());
    }
  }

  final String key;
  final List<Write> writes = new ArrayList<>();
  private final List<LoneLeaseholder> regions;
  private final SettableClock clock;
  private final RandomGenerator random;
  private final StringBuilder story = new StringBuilder();

  /** Merged rows that a region sends to the others. */
  private final List<Export> exports = new ArrayList<>();

  private record Export(int from, int to) {}

  RegionalHistory(
      String key, List<LoneLeaseholder> regions, SettableClock clock, RandomGenerator random) {
    this.key = key;
    this.regions = regions;
    this.clock = clock;
    this.random = random;
  }

  /**
   * Plays a random history.
   *
   * @param expires whether TTLs end during it
   */
  void play(boolean expires) {
    int type = random.nextInt(TYPES.size());
    play(TYPES, type, random.nextInt(5) == 0, expires);
  }

  /** Plays increments and resets, in which each increment has a bit of its own. */
  void playCounter() {
    play(COUNTERS, random.nextInt(COUNTERS.size()), false, false);
  }

  /** Plays a rate limit, in which each increment renews a key or a field for some time. */
  void playLimit(int ttlMillis) {
    boolean isField = random.nextBoolean();
    String renewal = (isField ? "HPEXPIRE @ %d FIELDS 1 a" : "PEXPIRE @ %d").formatted(ttlMillis);
    List<Integer> renewals = new ArrayList<>();
    if (isField && random.nextBoolean()) {
      run(0, Kind.CONTENTS, "HSET @ b 1", true);
    }
    for (int steps = 2 + random.nextInt(8); steps > 0; steps--) {
      clock.advanceMillis(
          1 + random.nextInt(random.nextInt(5) == 0 ? 2 * ttlMillis : ttlMillis / 2));
      int region = random.nextInt(regions.size());
      if (random.nextBoolean()) {
        story.append("\n  %d: swept in %d".formatted(clock.millis() % 100_000, region));
        regions.get(region).sweep(key);
      }
      run(region, Kind.CONTENTS, isField ? "HINCRBY @ a ^" : "INCRBY @ ^", true);
      run(region, Kind.TTL, renewal, true);
      renewals.add(writes.size() - 1);
      for (int i = random.nextInt(4); i > 0; i--) {
        deliver(any(renewals), random.nextInt(regions.size()));
      }
    }
    // an increment that arrived without its TTL would rightly get that of another region
    renewals.forEach(write -> IntStream.range(0, regions.size()).forEach(to -> deliver(write, to)));
  }

  private void play(List<List<String>> types, int type, boolean mixesTypes, boolean expires) {
    List<String> onTtls = types.equals(TYPES) ? STRINGS_WITH_TTLS : ON_TTLS;
    int failovers = 0;
    int deliveries = 1 + random.nextInt(8);
    for (int steps = 3 + random.nextInt(16); steps > 0; steps--) {
      clock.advanceMillis(1 + (expires && random.nextInt(6) == 0 ? random.nextInt(60) : 0));
      int region = random.nextInt(regions.size());
      int choice = random.nextInt(12 + deliveries);
      int usedType = mixesTypes && random.nextBoolean() ? random.nextInt(types.size()) : type;
      if (choice < 6) {
        String template = any(types.get(usedType));
        run(region, template.equals(SET_TO_ZERO) ? Kind.TTL : Kind.CONTENTS, template, expires);
      } else if (choice < 9) {
        run(
            region,
            Kind.TTL,
            any(usedType < 2 && random.nextBoolean() ? onTtls : ON_TTLS),
            expires);
      } else if (choice < 11) {
        run(region, Kind.DELETION, any(DELETIONS), expires);
      } else if (choice < 12 && failovers++ < MAX_FAILOVERS) {
        Entry before = regions.get(region).row(key);
        note(region, "fails over", Kind.WRITE_BACK, before, regions.get(region).failOver(key));
      } else if (!writes.isEmpty()) {
        int first = random.nextInt(writes.size());
        deliver(Math.max(first, random.nextInt(writes.size())), region);
      }
      if (expires && random.nextBoolean()) {
        story.append("\n  %d: swept in %d".formatted(clock.millis() % 100_000, region));
        regions.get(region).sweep(key);
      }
    }
  }

  private void run(int region, Kind kind, String template, boolean expires) {
    String command =
        template
            .replace("#", Integer.toString(writes.size() + 1))
            .replace("^", Long.toString(1L << writes.size()))
            .replaceFirst("%", any(List.of("a", "b", "c")))
            .replace("%", any(List.of("a", "b", "c")))
            .replace("~", Integer.toString((expires ? 5 : 1_000_000) + random.nextInt(80)));
    Entry before = regions.get(region).row(key);
    note(region, command, kind, before, regions.get(region).run(key, command));
  }

  private void note(
      int region, String what, Kind kind, @Nullable Entry before, @Nullable Sent sent) {
    if (sent != null) {
      boolean creates =
          (before == null || !before.isLive(clock.millis())) && !sent.row().isTombstone();
      story.append(
          "\n  %d: write %d in %d: %.40s"
              .formatted(clock.millis() % 100_000, writes.size(), region, what));
      writes.add(new Write(region, what, kind, before, creates, sent, clock.millis()));
    }
  }

  private void deliver(int write, int region) {
    story.append("\n  write %d arrives in %d".formatted(write, region));
    merge(region, writes.get(write).sent());
  }

  private void merge(int region, Sent sent) {
    regions.get(region).merge(key, sent);
    if (regions.get(region).exportsMerge()) {
      IntStream.range(0, regions.size())
          .mapToObj(to -> new Export(region, to))
          .filter(export -> export.to() != region && !exports.contains(export))
          .forEach(exports::add);
    }
  }

  /** Delivers each write to each other region once, in any order, and then the merged rows. */
  void heal() {
    for (int region = 0; region < regions.size(); region++) {
      for (int write : shuffled(IntStream.range(0, writes.size()).boxed().toList())) {
        if (writes.get(write).region() != region) {
          deliver(write, region);
        }
      }
    }
    for (int sent = 0; !exports.isEmpty(); sent++) {
      if (sent > 100) {
        throw new AssertionError("merged rows are sent without end: " + this);
      }
      Export export = exports.remove(random.nextInt(exports.size()));
      story.append("\n  the row of %d arrives in %d".formatted(export.from(), export.to()));
      merge(export.to(), new Sent(regions.get(export.from()).row(key), null));
    }
  }

  <T> List<T> shuffled(List<T> all) {
    List<T> rest = new ArrayList<>(all);
    List<T> shuffled = new ArrayList<>();
    while (!rest.isEmpty()) {
      shuffled.add(rest.remove(random.nextInt(rest.size())));
    }
    return shuffled;
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  @Override
  public String toString() {
    return story.toString();
  }
}
