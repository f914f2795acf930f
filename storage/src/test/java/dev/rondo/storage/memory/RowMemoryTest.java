package dev.rondo.storage.memory;

import static dev.rondo.storage.engine.TestStore.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.ManualClock;
import dev.rondo.storage.RandomSeed;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.change.RowChange;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.entry.BodyCodec;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.entry.HashFields;
import dev.rondo.storage.entry.HeadFields;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.RowKey;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RowMemoryTest {
  private static final long MB = 1 << 20;
  private static final RowMemory.Limits LIMITS = new RowMemory.Limits(8 * MB, 16 * MB);

  private final ManualClock clock = new ManualClock(1_000_000);
  private final RowMemory memory = new RowMemory(LIMITS, (_, _) -> false, clock, 1, 42, false);

  private static Entry string(int bytes) {
    return new Entry(
        DataType.STRING,
        RowVersion.EMPTY.advance(1, 1),
        Entry.NO_EXPIRY,
        0,
        SingleElement.of(new Dot(1, 1, 1), new byte[bytes]));
  }

  /** As if the row had been read from the table. */
  private void cache(Key key, int bytes) {
    Entry entry = string(bytes);
    Body body = Body.of(entry);
    memory.cache(
        key,
        new StoredRow(entry, StoredRow.NOT_INDEXED, body == null ? null : body.withId(7)),
        body == null ? null : BodyCodec.encode(7, entry));
  }

  private void change(Key key, int bytes) {
    memory.changes().apply(RowChange.put(key, StoredRow.ABSENT, string(bytes), () -> 1));
  }

  private boolean hasContents(Key key) {
    StoredRow row = memory.peek(key);
    return row != null && row.serves(true);
  }

  private static Stream<Key> keys(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> key(prefix + i));
  }

  private static ElementEdits seen(int value) {
    return new ElementEdits().put(new byte[] {0}, HashFields.encode(new byte[] {(byte) value}));
  }

  private static Entry hash(Elements before, ElementEdits edits, int write) {
    Dot dot = new Dot(1, write, write);
    Elements after =
        before instanceof MapElements map ? map.edit(edits, dot) : MapElements.of(edits, dot);
    return new Entry(DataType.HASH, RowVersion.EMPTY.advance(1, write), Entry.NO_EXPIRY, 0, after);
  }

  private byte[] seenValue(Key key) {
    Entry entry = Objects.requireNonNull(memory.peek(key)).entry();
    return HashFields.value(((MapElements) entry.elements()).value(0));
  }

  /** A hash of so many fields is kept as objects. */
  @Test
  void contentsThatWereCachedDuringAChangeOfTheHeadFollowItUnlessItIsUndone() {
    ElementEdits fields = new ElementEdits();
    IntStream.range(0, 50)
        .forEach(i -> fields.put(new byte[] {(byte) i}, HashFields.encode(new byte[9])));
    Entry first = hash(Elements.NONE, fields, 1);
    Entry second = hash(first.elements(), seen(2), 2);
    Entry third = hash(second.elements(), seen(3), 3);
    Key key = key("k");
    StoredRow stored =
        new StoredRow(
            first, StoredRow.NOT_INDEXED, Objects.requireNonNull(Body.of(first)).withId(7));
    StoredRow patched = RowChange.put(key, stored, second, () -> 1).after();
    memory
        .changes()
        .apply(
            Objects.requireNonNull(
                RowChange.keepingBody(
                    key,
                    stored.unloaded(),
                    second.unloaded(),
                    Objects.requireNonNull(EntryDelta.between(first, second)))));
    StoredRow head = Objects.requireNonNull(memory.get(key, false));
    Entry changed =
        HeadFields.afterMerge(
            head.entry(), Objects.requireNonNull(EntryDelta.between(second, third)));
    RowChange change = RowChange.put(key, head, Objects.requireNonNull(changed), () -> 1);

    memory.cache(key, patched, null);
    memory.changes().apply(change);
    assertThat(seenValue(key)).containsExactly(3);

    memory.changes().undo(change);
    assertThat(memory.peek(key)).isEqualTo(head);
  }

  private RowChange count(Key key, String digits, long expireAtMillis, int write) {
    Entry entry =
        new Entry(
            DataType.STRING,
            RowVersion.EMPTY.advance(1, write),
            expireAtMillis,
            0,
            SingleElement.of(new Dot(1, write, write), digits.getBytes(StandardCharsets.US_ASCII)));
    StoredRow before = Objects.requireNonNullElse(memory.peek(key), StoredRow.ABSENT);
    RowChange change = RowChange.put(key, before, entry, () -> 1);
    memory.changes().apply(change);
    return change;
  }

  private byte[] valueOf(Key key) {
    return Objects.requireNonNull(memory.peek(key)).entry().stringValue();
  }

  @Test
  void changesOfTheSameLengthAndOfAnotherAreShownAndUndone() {
    Key key = key("k");
    count(key, "8", Entry.NO_EXPIRY, 1);
    RowChange sameLength = count(key, "9", Entry.NO_EXPIRY, 2);
    assertThat(valueOf(key)).asString().isEqualTo("9");
    RowChange longer = count(key, "10", Entry.NO_EXPIRY, 3);
    assertThat(valueOf(key)).asString().isEqualTo("10");

    memory.changes().undo(longer);
    assertThat(valueOf(key)).asString().isEqualTo("9");
    memory.changes().undo(sameLength);
    assertThat(valueOf(key)).asString().isEqualTo("8");
  }

  @Test
  void changeOfTheSameLengthLeavesTheRowOfAnEndedGenerationToTheWriter() {
    Key key = key("k");
    count(key, "1", Entry.NO_EXPIRY, 1);
    RowChange last = count(key, "2", Entry.NO_EXPIRY, 2);
    memory.generations().endCurrent();

    count(key, "3", Entry.NO_EXPIRY, 3);

    ChangedRow taken = Objects.requireNonNull(memory.generations().beingWritten()).peek();
    assertThat(Objects.requireNonNull(taken).value()).isEqualTo(last.value());
    assertThat(valueOf(key)).asString().isEqualTo("3");
  }

  @Test
  void changeOfTheSameLengthWithAnEarlierExpiryIsDueThen() {
    Key key = key("k");
    count(key, "1", 9_000_000, 1);

    count(key, "2", 2_000_000, 2);

    assertThat(memory.expiries().takeDue(3_000_000, 9))
        .containsExactly(new PendingExpiries.Due(2_000_000, key));
  }

  @Test
  void sessionTakesLittleMoreThanItsValue() {
    RowMemory large =
        new RowMemory(
            new RowMemory.Limits(512 * MB, 1024 * MB), (_, _) -> false, clock, 1, 42, true);

    for (Key key : keys("session:000000", 20_000).toList()) {
      RowChange change = RowChange.put(key, StoredRow.ABSENT, string(2000), () -> 1);
      change.logged(Body.logged(1, 2050));
      large.changes().apply(change);
    }

    assertThat(large.limiter().heapBytes() / 20_000).isBetween(2100L, 2250L);
  }

  @Test
  void evictsContentsBeforeHeadsAndStaysWithinItsLimit() {
    keys("k", 20_000).forEach(key -> cache(key, 2000));

    assertThat(memory.limiter().weightBytes()).isBetween(15 * MB, 17 * MB);
    assertThat(keys("k", 20_000)).allMatch(key -> memory.get(key, false) != null);
    assertThat(keys("k", 20_000).filter(this::hasContents).count()).isBetween(5000L, 8000L);
  }

  @Test
  @Tag("heavy")
  void evictsHeadsWhenTheyFillTheKeptMemory() {
    keys("k", 200_000).forEach(key -> cache(key, 10));

    assertThat(memory.limiter().weightBytes()).isBetween(7 * MB, 9 * MB);
  }

  @Test
  void keepsARowInUseWhileOthersPassThrough() {
    cache(key("hot"), 2000);
    keys("k", 30_000)
        .forEach(key -> {
          cache(key, 2000);
          assertThat(Objects.requireNonNull(memory.get(key("hot"), true)).serves(true)).isTrue();
        });
  }

  @Test
  void neverEvictsWhatTheTableDoesNotHave() {
    keys("k", 1000).forEach(key -> change(key, 2000));

    memory.limiter().resize(new RowMemory.Limits(0, 0));

    assertThat(keys("k", 1000)).allMatch(this::hasContents);
  }

  /** Sessions grow, and end in another order than they came. */
  @Test
  void usesTheSlabsOfOneSizeForAnother() {
    keys("small", 15_000).forEach(key -> cache(key, 600));
    List<Key> survivors = new ArrayList<>();
    Random random = new Random(1);
    keys("small", 15_000).forEach(key -> survive(key, random, survivors));

    keys("large", 4500).forEach(key -> cache(key, 2400));

    assertThat(survivors).allMatch(this::hasContents);
    assertThat(keys("large", 4500)).allMatch(this::hasContents);
  }

  private void survive(Key key, Random random, List<Key> survivors) {
    if (random.nextInt(10) == 0) {
      survivors.add(key);
    } else {
      memory.forget(key);
    }
  }

  @Test
  void purgingARowOfTheTableLeavesALaterWriteOfItsKey() {
    change(key("k"), 10);

    memory.forget(key("k"));

    assertThat(hasContents(key("k"))).isTrue();
  }

  @Test
  void removalOfEverythingDoesNotShortenTheLog() {
    memory.generations().current().addReplayCost(1000);

    memory.generations().removeEverything().release();

    assertThat(memory.generations().current().replayCost()).isEqualTo(1000);
  }

  @Test
  void givesItsMemoryBack() {
    keys("k", 3000).forEach(key -> change(key, key.hash() & 4095));
    cache(key("k".repeat(100_000)), 100_000);

    memory.generations().removeEverything().release();

    assertThat(memory.limiter().weightBytes()).isZero();
    assertThat(memory.get(key("k1"), true)).isEqualTo(StoredRow.ABSENT);
  }

  @Test
  void tooLargeContentsLeaveOnlyTheirVersion() {
    cache(key("large"), 1_000_000);

    assertThat(memory.get(key("large"), true)).isNotNull().matches(row -> !row.serves(true));
  }

  @Test
  void namesDependOnTheSeedAndSpreadSimilarKeys() {
    RowTable one = new RowTable(new Budget(MB, MB), (_, _) -> false, 1, true);
    RowTable other = new RowTable(new Budget(MB, MB), (_, _) -> false, 2, true);

    assertThat(keys("session:", 10_000))
        .allMatch(key -> one.rowHashOf(key) != other.rowHashOf(key));
    assertThat(
            keys("session:", 100_000)
                .collect(
                    Collectors.groupingBy(
                        key -> one.indexOf(one.rowHashOf(key)), Collectors.counting()))
                .values())
        .as("each part of the index grows by itself")
        .hasSizeGreaterThan(100)
        .allMatch(rows -> rows < 1000);
  }

  @Test
  void nameDependsOnEachByteOnTheLengthAndOnTheDatabase() {
    RowTable rows = new RowTable(new Budget(MB, MB), (_, _) -> false, 1, true);
    List<Integer> names = new ArrayList<>();
    for (int length = 0; length <= 50; length++) {
      names.add(rows.rowHashOf(new Key(0, new byte[length])));
      names.add(rows.rowHashOf(new Key(1, new byte[length])));
      for (int at = 0; at < length; at++) {
        byte[] key = new byte[length];
        key[at] = 1;
        names.add(rows.rowHashOf(new Key(0, key)));
      }
    }

    assertThat(names).doesNotHaveDuplicates();
  }

  @Test
  void keyWithNegatedWordsHasAnotherNameForEverySeed() {
    byte[] negated =
        ByteBuffer.allocate(16).order(ByteOrder.LITTLE_ENDIAN).putLong(-2).putLong(-2).array();
    for (int seed = 0; seed < 50; seed++) {
      RowTable rows = new RowTable(new Budget(MB, MB), (_, _) -> false, seed, true);
      assertThat(rows.rowHashOf(new Key(0, negated)))
          .isNotEqualTo(rows.rowHashOf(new Key(0, new byte[16])));
    }
  }

  @Test
  void scansSeeChangedRowsInTheOrderOfTheTable() {
    List<Key> all = Stream.concat(keys("k", 3000), keys("{slot}", 3000)).toList();
    all.subList(0, 4000).forEach(key -> change(key, 10));
    memory.generations().endCurrent();
    all.subList(2000, 6000).forEach(key -> change(key, 20));
    List<Key> expected = all.stream().sorted(RowKey.ORDER).skip(1234).toList();

    List<Key> scanned =
        memory
            .generations()
            .scan(rows -> {
              List<Key> keys = new ArrayList<>();
              rows.seek(RowKey.encode(expected.getFirst()), Slots.COUNT - 1);
              for (ChangedRows.Row row = rows.peek(); row != null; row = rows.peek()) {
                keys.add(RowKey.decode(ByteCursor.wrap(row.rowKey())));
                rows.advance();
              }
              return keys;
            });

    assertThat(scanned).isEqualTo(expected);
  }

  @Test
  void handsOutDuePlacesInTheirOrder() {
    ExpiryQueue queue = new ExpiryQueue();
    long[] times = new Random(RandomSeed.get()).longs(1000, 0, 500).toArray();
    Arrays.stream(times).forEach(millis -> queue.add(millis, (int) millis + 1));

    List<ExpiryQueue.Place> due =
        Stream.generate(() -> queue.take(400)).takeWhile(Objects::nonNull).toList();

    assertThat(due).hasSize((int) Arrays.stream(times).filter(at -> at < 400).count());
    assertThat(due).isSortedAccordingTo(Comparator.comparingLong(ExpiryQueue.Place::millis));
    assertThat(due).allMatch(place -> place.rowHash() == place.millis() + 1);
  }

  @Test
  void reportsIdleTime() {
    assertThat(memory.idleTimes().idleMillis(key("k"))).isEqualTo(-1);
    cache(key("k"), 10);
    clock.advance(5000);
    assertThat(memory.idleTimes().idleMillis(key("k"))).isEqualTo(5000);
    assertThat(memory.idleTimes().idleMillis(key("k"))).as("asking is no use").isEqualTo(5000);
    var unused = memory.get(key("k"), false);
    assertThat(memory.idleTimes().idleMillis(key("k")))
        .as("nor is a look at the version")
        .isEqualTo(5000);
    unused = memory.get(key("k"), true);
    assertThat(memory.idleTimes().idleMillis(key("k"))).isZero();
  }
}
