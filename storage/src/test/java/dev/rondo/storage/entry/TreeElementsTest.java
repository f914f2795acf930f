package dev.rondo.storage.entry;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.Effort;
import dev.rondo.storage.RandomSeed;
import dev.rondo.storage.version.Dot;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A tree of elements behaves as an array of the same elements does. */
class TreeElementsTest {
  private final long seed = RandomSeed.get();
  private final Random random = new Random(seed);

  private ElementEdits edits(DataType type, int count, int keys) {
    ElementEdits edits = new ElementEdits();
    for (int i = 0; i < count; i++) {
      byte[] key = Integer.toString(random.nextInt(keys)).getBytes(US_ASCII);
      if (random.nextInt(3) == 0) {
        edits.remove(key);
      } else {
        edits.put(key, value(type));
      }
    }
    return edits;
  }

  private byte[] value(DataType type) {
    return switch (type) {
      case SORTED_SET -> Scores.encode(random.nextInt(20));
      case HASH ->
          HashFields.encode(
              new byte[random.nextInt(30)],
              random.nextBoolean() ? Entry.NO_EXPIRY : random.nextInt(1000));
      default -> new byte[random.nextInt(30)];
    };
  }

  @ParameterizedTest
  @EnumSource(names = {"LIST", "SET", "SORTED_SET", "HASH", "STREAM"})
  void behavesAsAnArray(DataType type) {
    Elements array = MapElements.of(edits(type, 3000, 2000), new Dot(1, 1, 10));
    Elements tree = TreeElements.of(type, (ArrayElements) array);
    for (int round = 2; round < Effort.of(15, 60); round++) {
      ElementEdits edits = edits(type, 1 + random.nextInt(50), 2000);
      Dot dot = new Dot(1 + random.nextInt(3), round, 10L * round);
      array = ((MapElements) array).edit(edits, dot);
      tree = ((MapElements) tree).edit(edits, dot);
      assertSame(type, (ArrayElements) array, (TreeElements) tree);
    }
  }

  private void assertSame(DataType type, ArrayElements array, TreeElements tree) {
    assertThat(tree.size()).as("seed %s", seed).isEqualTo(array.size());
    assertThat(tree.weightBytes()).isEqualTo(array.weightBytes());
    assertThat(tree.latestHybridTime()).isEqualTo(array.latestHybridTime());
    assertThat(tree.dottedValues()).isEqualTo(array.dottedValues());
    ArrayElements again = tree.inMemory();
    for (int i = 0; i < array.size(); i++) {
      assertThat(again.key(i)).isEqualTo(array.key(i));
      assertThat(again.value(i)).isEqualTo(array.value(i));
      assertThat(again.element(i).dot(0)).isEqualTo(array.element(i).dot(0));
      assertThat(tree.get(array.key(i))).isEqualTo(array.value(i));
    }
    assertThat(tree.get("none".getBytes(US_ASCII))).isNull();
    if (type == DataType.HASH) {
      assertThat(tree.fieldExpiries()).isEqualTo(array.fieldExpiries());
    }
    if (type == DataType.SORTED_SET) {
      assertSameRanks(array, tree);
    }
    if (type == DataType.LIST || type == DataType.STREAM) {
      assertThat(IntStream.range(0, tree.size()).mapToObj(tree::key).toArray(byte[][]::new))
          .isDeepEqualTo(
              IntStream.range(0, tree.size()).mapToObj(array::key).toArray(byte[][]::new));
    } else {
      assertThat(scannedFrom(tree, 1L << 30)).isEqualTo(scannedFrom(array, 1L << 30));
    }
  }

  private static void assertSameRanks(ArrayElements array, TreeElements tree) {
    MapElements.Ranked ranks = array.ranked();
    MapElements.Ranked treeRanks = tree.ranked();
    for (int rank = 0; rank < array.size(); rank++) {
      assertThat(treeRanks.key(rank)).isEqualTo(ranks.key(rank));
      assertThat(treeRanks.value(rank)).isEqualTo(ranks.value(rank));
      assertThat(treeRanks.rankOf(ranks.key(rank), ranks.value(rank))).isEqualTo(rank);
    }
  }

  private static Set<String> scannedFrom(MapElements elements, long hash) {
    MapElements.Scanned order = elements.scanned();
    Function<byte[], String> text = key -> new String(key, US_ASCII);
    Set<String> keys = new TreeSet<>();
    for (int i = order.firstFrom(hash); i < elements.size(); i++) {
      keys.add(text.apply(elements.key(order.place(i))));
    }
    return keys;
  }

  @Test
  void onlyLargeCollectionsAreTrees() {
    ElementEdits few = new ElementEdits();
    ElementEdits many = new ElementEdits();
    for (int i = 0; i < TreeElements.MIN_ELEMENTS; i++) {
      many.add(Integer.toString(i).getBytes(US_ASCII));
      if (i < 127) {
        few.add(Integer.toString(i).getBytes(US_ASCII));
      }
    }
    Dot dot = new Dot(1, 1, 1);
    Elements large = fitting(MapElements.of(many, dot));
    assertThat(large).isInstanceOf(TreeElements.class);
    assertThat(fitting(MapElements.of(few, dot))).isInstanceOf(ArrayElements.class);
    ElementEdits removals = new ElementEdits();
    for (int i = 50; i < TreeElements.MIN_ELEMENTS; i++) {
      removals.remove(Integer.toString(i).getBytes(US_ASCII));
    }
    assertThat(fitting(((MapElements) large).edit(removals, dot)))
        .isInstanceOf(ArrayElements.class);
  }

  @Test
  void aFewHugeElementsAreATreeUntilMostAreGone() {
    ElementEdits five = new ElementEdits();
    for (byte i = 0; i < 5; i++) {
      five.put(new byte[] {i}, new byte[1 << 20]);
    }
    Dot dot = new Dot(1, 1, 1);
    Elements elements = fitting(MapElements.of(five, dot));
    for (byte i = 0; i < 4; i++) {
      assertThat(elements).isInstanceOf(TreeElements.class);
      elements =
          fitting(((MapElements) elements).edit(new ElementEdits().remove(new byte[] {i}), dot));
    }
    assertThat(elements).isInstanceOf(ArrayElements.class);
  }

  @Test
  void aTimelineIsATreeThatCountsTheMemoryOfItsPages() {
    ElementEdits posts = new ElementEdits();
    byte[] position = ListPositions.first();
    for (int i = 0; i < 400; i++) {
      position = ListPositions.after(position);
      posts.put(position, new byte[16]);
    }
    Elements row = MapElements.of(posts, new Dot(1, 1, 1));
    Elements tree = TreeElements.fitting(DataType.LIST, row, TreeElements.MIN_ELEMENTS);
    assertThat(tree).isInstanceOf(TreeElements.class);
    assertThat(tree.memoryBytes()).isBetween(400L * (8 + 16), row.memoryBytes() / 2);
  }

  private static Elements fitting(Elements elements) {
    return TreeElements.fitting(DataType.SET, elements, TreeElements.MIN_ELEMENTS);
  }

  @Test
  void bytesOfAnElement() {
    byte[] one = StoredElement.encode(SingleElement.of(new Dot(2, 9, 9), new byte[] {5, 6}));
    assertThat(one).containsExactly(1, 0, 0, 0, 0, 0, 0, 0, 2, 9, 0, 2, 5, 6);
  }
}
