package dev.rondo.storage.entry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.tree.PageTree;
import dev.rondo.storage.version.Dot;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class CopiedRangesTest {

  private static final Dot DOT = new Dot(9, 5000, 5000);
  private static final byte[] EMPTY = {};

  /** An element with a sibling for each time, whose value is that time. */
  private static PageTree.Element element(byte[] key, int... times) {
    return new PageTree.Element(
        key,
        StoredElement.encode(
            SingleElement.ofSiblings(
                Arrays.stream(times).mapToObj(time -> new Dot(time, time, time)).toList(),
                Arrays.stream(times).mapToObj(time -> new byte[] {(byte) time}).toList())));
  }

  private static List<SingleElement> copy(DataType type, PageTree.Element... elements) {
    ElementRange copy =
        new CopiedRanges(type, DOT)
            .ofCopy(List.of(new ElementRange(EMPTY, EMPTY, 0, List.of(elements))))
            .get(0);
    return Objects.requireNonNull(copy.elements()).stream()
        .map(stored -> StoredElement.decode(stored.value()))
        .toList();
  }

  @Test
  void setKeepsTheVisibleSibling() {
    SingleElement copy = copy(DataType.SET, element(new byte[] {1}, 1, 2)).get(0);

    assertThat(copy.siblings()).isOne();
    assertThat(copy.dot(0)).isEqualTo(DOT);
    assertThat(copy.value(0)).containsExactly(2);
  }

  @Test
  void listKeepsConcurrentPushesInTheirOrder() {
    SingleElement copy = copy(DataType.LIST, element(new byte[] {1}, 1, 2)).get(0);

    assertThat(List.of(copy.dot(0), copy.dot(1))).containsExactly(DOT, new Dot(9, 4999, 4999));
    assertThat(copy.value(0)).containsExactly(2);
    assertThat(copy.value(1)).containsExactly(1);
  }

  @Test
  void partsOfAnOverwrittenStringStayInvisible() {
    List<SingleElement> parts =
        copy(
            DataType.STRING,
            element(EMPTY, 2),
            element(new byte[] {0, 0, 0, 0}, 1),
            element(new byte[] {0, 0, 0, 1}, 3));

    assertThat(parts).extracting(part -> (int) part.value(0)[0]).containsExactly(2, 3);
  }
}
