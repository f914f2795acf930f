package dev.rondo.storage.tree;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.storage.Effort;
import dev.rondo.storage.RandomSeed;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Edits trees at random, keeps their pages, and compares with a map after each step. */
class PageTreeTest {
  /** Pages by id, as bytes: what a disk would have. */
  private static final class Disk implements PageSource, PageTree.PageStore {
    final Map<Long, byte[]> pages = new HashMap<>();
    long lastId;
    int stored;
    int loaded;

    @Override
    public Page load(long id) {
      loaded++;
      return PageCodec.decode(Objects.requireNonNull(pages.get(id), "page " + id));
    }

    @Override
    public long store(Page page) {
      stored++;
      pages.put(++lastId, PageCodec.encode(page));
      return lastId;
    }

    @Override
    public void free(long id) {
      assertThat(pages.remove(id)).as("page %s is freed once", id).isNotNull();
    }
  }

  private final Disk disk = new Disk();

  /** The tree as it is read after a restart. */
  private PageTree reopened(PageTree tree) {
    ByteCursor root = ByteCursor.allocate(tree.rootSizeBytes());
    tree.encodeRoot(root);
    return PageTree.decodeRoot(root.flip(), disk, Measure.COUNT);
  }

  private static byte[] key(int number) {
    return Integer.toString(1_000_000 + number).substring(1).getBytes(US_ASCII);
  }

  private static Edit put(int number, String value) {
    return Edit.of(key(number), value.getBytes(US_ASCII));
  }

  private static Page leaf(Edit... elements) {
    return new Page.Leaf(ElementRun.EMPTY.edit(List.of(elements)));
  }

  @Test
  void summaryEqualsThatOfAllElementsAfterEachEdit() {
    Function<byte[], Summary> ofValue =
        value -> new Summary(1, 1, value[0], value[1], value[1], value.length, 1 + value[0]);
    Measure measure =
        (run, from, to) ->
            IntStream.range(from, to)
                .mapToObj(run::value)
                .map(ofValue)
                .reduce(Summary.NONE, Summary::plus);
    Random random = new Random(RandomSeed.get());
    PageTree tree = PageTree.empty(measure);
    for (int step = 0; step < Effort.of(1_000, 3000); step++) {
      byte[] value = {(byte) random.nextInt(128), (byte) random.nextInt(128)};
      tree = tree.edit(List.of(Edit.of(key(random.nextInt(200)), step % 3 == 2 ? null : value)));
      List<Summary> all =
          IntStream.range(0, tree.size()).mapToObj(tree::valueAt).map(ofValue).toList();
      assertThat(tree.summary()).isEqualTo(all.stream().reduce(Summary.NONE, Summary::plus));
      assertThat(tree.endedBefore(3))
          .containsExactly(
              IntStream.range(0, all.size())
                  .filter(i -> all.get(i).firstEndMillis() < 3)
                  .toArray());
    }
  }

  @Test
  void aQueueFillsItsPagesAndMeasuresLittleMoreThanItsChanges() {
    int[] measured = {0};
    Measure neverEnding =
        (run, from, to) -> {
          measured[0] += to - from;
          return new Summary(
              to - from,
              to - from,
              run.key(to - 1)[0],
              Summary.NO_END,
              Summary.NO_END,
              0,
              to - from);
        };
    PageTree tree = PageTree.empty(neverEnding);
    for (int i = 0; i < 2400; i++) {
      tree =
          tree.edit(List.of(Edit.of(new byte[] {(byte) (i / 20), (byte) (i % 20)}, new byte[1])));
    }
    tree.replace(null, disk);
    assertThat(disk.stored).isLessThan(2400 / 20);

    measured[0] = 0;
    for (int i = 0; i < 2000; i++) {
      tree = tree.edit(List.of(Edit.of(tree.keyAt(0), null)));
    }
    assertThat(tree.summary())
        .isEqualTo(new Summary(400, 400, 119, Summary.NO_END, Summary.NO_END, 0, 400));
    assertThat(measured[0]).isLessThan(10 * 2000);
  }

  @Test
  void severalEditsOfALeafKeepItsSummaryAndEarlierTrees() {
    Random random = new Random(RandomSeed.get(2));
    PageTree tree = PageTree.empty(Measure.COUNT);
    for (int step = 0; step < 1000; step++) {
      PageTree before = tree;
      byte[] bytesBefore = before.range(0, before.size(), Long.MAX_VALUE).bytes().clone();
      int first = random.nextInt(300);
      tree =
          tree.edit(
              random
                  .ints(5, first, first + 12)
                  .distinct()
                  .sorted()
                  .mapToObj(i ->
                      Edit.of(key(i), random.nextInt(3) == 0 ? null : new byte[random.nextInt(30)]))
                  .toList());

      ElementRun all = tree.range(0, tree.size(), Long.MAX_VALUE);
      assertThat(tree.summary()).isEqualTo(Measure.COUNT.of(all, 0, all.size()));
      assertThat(before.range(0, before.size(), Long.MAX_VALUE).bytes()).isEqualTo(bytesBefore);
    }
  }

  @Test
  void keysMayBeLongerThanPages() {
    List<Edit> edits =
        IntStream.range(0, 200)
            .mapToObj(i -> Edit.of(Arrays.copyOf(key(i), 5000), key(i)))
            .toList();
    PageTree tree = PageTree.empty(Measure.COUNT).edit(edits);
    edits.forEach(edit -> assertThat(tree.get(edit.key())).isEqualTo(edit.valueBytes()));
  }

  @Test
  void behavesLikeAMap() {
    for (int round = 0; round < Effort.of(1, 30); round++) {
      long seed = RandomSeed.get() + round;
      try {
        behavesLikeAMap(new Random(seed));
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
  }

  private void behavesLikeAMap(Random random) {
    disk.pages.clear();
    int keys = 1 + random.nextInt(3000);
    PageTree tree = PageTree.empty(Measure.COUNT);
    PageTree stored = null;
    NavigableMap<Integer, String> model = new TreeMap<>();
    for (int step = 0; step < 60; step++) {
      int growing = random.nextInt(10);
      TreeMap<Integer, String> edits = new TreeMap<>();
      int count = 1 << random.nextInt(9);
      int from = random.nextInt(keys);
      for (int i = 0; i < count; i++) {
        int number = random.nextBoolean() ? random.nextInt(keys) : Math.min(keys, from + i);
        edits.put(number, random.nextInt(10) < growing ? "v" + "x".repeat(random.nextInt(90)) : "");
      }
      tree =
          tree.edit(
              edits.entrySet().stream()
                  .map(edit ->
                      edit.getValue().isEmpty()
                          ? Edit.of(key(edit.getKey()), null)
                          : put(edit.getKey(), edit.getValue()))
                  .toList());
      model.putAll(edits);
      model.values().removeIf(String::isEmpty);
      if (random.nextInt(3) > 0 && tree.size() > 0) {
        tree.replace(stored, disk);
        tree = random.nextBoolean() ? reopened(tree) : tree.from(disk);
        stored = tree;
        assertThat(reachable(tree)).isEqualTo(disk.pages.size());
      }
      assertSame(tree, model, random);
    }
  }

  @Test
  void appendedRangesMakeTheSameTree() {
    Random random = new Random(RandomSeed.get(3));
    NavigableMap<Integer, String> model = new TreeMap<>();
    PageTree original = PageTree.empty(Measure.COUNT);
    // the second edit puts megabytes between the elements of one leaf
    for (int distance : new int[] {300, 1}) {
      List<Edit> edits = new ArrayList<>();
      for (int i = 0; i < 3000; i += distance) {
        String value = "x".repeat(random.nextInt(i % 500 == 7 ? 600_000 : 200));
        model.put(i, value);
        edits.add(put(i, value));
      }
      original = original.edit(edits);
    }
    PageTree copy = PageTree.empty(Measure.COUNT);
    PageTree stored = null;
    while (copy.size() < original.size()) {
      copy = copy.append(original.range(copy.size(), original.size(), 1 + random.nextInt(50_000)));
      copy.replace(stored, disk);
      copy = reopened(copy);
      stored = copy;
    }
    assertSame(copy, model, random);
    assertThat(copy.summary()).isEqualTo(original.summary());
    assertThat(reachable(copy)).isEqualTo(disk.pages.size());
  }

  @Test
  void hugeElementIsNotWrittenAgainWithItsNeighbours() {
    List<Edit> edits = new ArrayList<>(List.of(put(10, "x".repeat(4 << 20))));
    IntStream.range(100, 1100).forEach(i -> edits.add(put(i, "small")));
    PageTree tree = PageTree.empty(Measure.COUNT).append(ElementRun.EMPTY.edit(edits));
    tree.replace(null, disk);
    assertThat(disk.stored).isLessThan(50);
    long lastId = disk.lastId;

    PageTree edited = reopened(tree).edit(List.of(put(9, "before"), put(11, "after")));
    edited.replace(reopened(tree), disk);

    disk.pages.forEach((id, page) -> assertThat(id <= lastId || page.length < 5000).isTrue());
    assertThat(List.of(edited.keyAt(0), edited.keyAt(1), edited.keyAt(2)))
        .containsExactly(key(9), key(10), key(11));
    assertThat(reachable(edited)).isEqualTo(disk.pages.size());
  }

  @Test
  void hugeKeyStaysOutOfTheInnerPage() {
    Edit huge = Edit.of(Arrays.copyOf(key(1), 1 << 20), new byte[0]);
    PageTree.empty(Measure.COUNT)
        .edit(List.of(put(1, "v"), put(2, "v")))
        .edit(List.of(huge))
        .replace(null, disk);
    assertThat(disk.pages.values()).filteredOn(page -> page.length > 1 << 20).hasSize(1);
  }

  @Test
  void appendRefusesKeysOutOfOrder() {
    PageTree tree = PageTree.empty(Measure.COUNT).edit(List.of(put(2, "v")));
    for (List<Edit> edits : List.of(List.of(put(2, "v")), List.of(put(4, "v"), put(3, "v")))) {
      assertThatThrownBy(() -> tree.append(ElementRun.EMPTY.edit(edits)))
          .hasMessageContaining("out of order");
    }
  }

  private int reachable(PageTree tree) {
    // storing a copy that shares nothing frees exactly what the tree has
    List<Edit> all = new ArrayList<>();
    for (int i = 0; i < tree.size(); i++) {
      all.add(Edit.of(tree.keyAt(i), tree.valueAt(i)));
    }
    int[] freed = {0};
    PageTree.empty(Measure.COUNT)
        .edit(all)
        .replace(
            reopened(tree),
            new PageTree.PageStore() {
              @Override
              public long store(Page page) {
                return -1;
              }

              @Override
              public void free(long id) {
                assertThat(disk.pages).containsKey(id);
                freed[0]++;
              }
            });
    return freed[0];
  }

  private static void assertSame(
      PageTree tree, NavigableMap<Integer, String> model, Random random) {
    assertThat(tree.size()).isEqualTo(model.size());
    int place = 0;
    for (Map.Entry<Integer, String> each : model.entrySet()) {
      assertThat(tree.keyAt(place)).isEqualTo(key(each.getKey()));
      assertThat(tree.valueAt(place)).isEqualTo(each.getValue().getBytes(US_ASCII));
      place++;
    }
    for (int i = 0; i < 50; i++) {
      int number = random.nextInt(3001);
      int below = model.headMap(number).size();
      assertThat(tree.indexOf(key(number)))
          .isEqualTo(model.containsKey(number) ? below : -below - 1);
    }
  }

  @Test
  void changeWritesFewPagesInAnyTree() {
    List<Edit> all = new ArrayList<>();
    for (int i = 0; i < Effort.of(60_000, 200_000); i++) {
      all.add(put(2 * i, "value"));
    }
    PageTree tree = PageTree.empty(Measure.COUNT).edit(all);
    tree.replace(null, disk);
    PageTree stored = reopened(tree);
    disk.stored = 0;
    disk.loaded = 0;

    PageTree edited = stored.edit(List.of(put(100_001, "new")));
    edited.replace(stored, disk);

    assertThat(disk.stored).isLessThanOrEqualTo(6);
    assertThat(disk.loaded).isLessThanOrEqualTo(12);
    assertThat(edited.get(key(100_001))).isEqualTo("new".getBytes(US_ASCII));
  }

  @Test
  void olderDeltaChangesNothing() {
    PageTree before = PageTree.empty(Measure.COUNT).edit(List.of(put(1, "a"), put(2, "b")));
    PageTree after = before.edit(List.of(Edit.of(key(1), null), put(3, "c")));
    assertThat(before.size()).isEqualTo(2);
    assertThat(after.size()).isEqualTo(2);
    assertThat(before.get(key(1))).isNotNull();
    assertThat(after.get(key(1))).isNull();
  }

  @Test
  void bytesOfALeaf() {
    Page leaf =
        leaf(Edit.of(new byte[] {1, 2}, new byte[0]), Edit.of(new byte[] {3}, new byte[] {9}));
    assertThat(PageCodec.encode(leaf)).containsExactly(1, 0, 2, 2, 1, 2, 0, 1, 3, 1, 9);
  }

  @Test
  void bytesOfAnInnerPage() {
    Summary summary =
        new Summary(3, 4, 5, Summary.NO_END, Summary.NO_END - 1, 200, Summary.NO_DIGEST);
    PageRef child = new PageRef(new byte[] {7}, summary, 0x0102);
    Page inner = new Page.Inner(new PageRef[] {child}, true);
    byte[] expected = {1, 1, 1, 1, 7, 0, 0, 0, 0, 0, 0, 1, 2, 3, 4, 5, 0, 1, (byte) 200, 1};
    assertThat(PageCodec.encode(inner)).isEqualTo(expected);
    Page.Inner decoded = (Page.Inner) PageCodec.decode(expected);
    assertThat(decoded.children()[0].summary()).isEqualTo(summary);
    assertThat(decoded.overLeaves()).isTrue();
  }

  @Test
  void refusesBytesThatAreNoPage() {
    byte[] good = PageCodec.encode(leaf(Edit.of(new byte[] {1, 2}, new byte[] {3})));
    for (int length = 0; length < good.length; length++) {
      byte[] cut = Arrays.copyOf(good, length);
      assertThatThrownBy(() -> PageCodec.decode(cut)).isInstanceOf(StoreException.class);
    }
  }
}
