package dev.rondo.storage.entry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.tree.Edit;
import dev.rondo.storage.tree.ElementRun;
import dev.rondo.storage.version.Dot;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClonedRangesTest {

  private static final Dot DOT = new Dot(9, 5000, 5000);
  private static final byte[] EMPTY = {};

  /** An element with a sibling for each time, whose value is that time. */
  private static Edit element(byte[] key, int... times) {
    return Edit.of(
        key,
        StoredElement.encode(
            SingleElement.ofSiblings(
                Arrays.stream(times).mapToObj(time -> new Dot(time, time, time)).toList(),
                Arrays.stream(times).mapToObj(time -> new byte[] {(byte) time}).toList())));
  }

  private static List<SingleElement> copy(DataType type, Edit... elements) {
    ElementRange copy =
        new ClonedRanges(type, DOT)
            .ofCopy(
                List.of(
                    new ElementRange(EMPTY, EMPTY, 0, ElementRun.EMPTY.edit(List.of(elements)))))
            .getFirst();
    ElementRun run = Objects.requireNonNull(copy.elements());
    return IntStream.range(0, run.size())
        .mapToObj(i -> StoredElement.decode(run.value(i)))
        .toList();
  }

  /** The dot of the second time is as long as the new one, so it is overwritten in place. */
  @ParameterizedTest
  @ValueSource(ints = {1, 257, 65_537})
  void everyElementGetsTheNewDot(int time) {
    List<SingleElement> copies =
        copy(DataType.SET, element(new byte[] {1}, 258), element(new byte[] {2}, time));

    assertThat(copies).extracting(copy -> copy.dot(0)).containsExactly(DOT, DOT);
    assertThat(copies).extracting(copy -> (int) copy.value(0)[0]).containsExactly(2, 1);
  }

  @Test
  void setKeepsTheVisibleSibling() {
    SingleElement copy = copy(DataType.SET, element(new byte[] {1}, 1, 2)).getFirst();

    assertThat(copy.siblings()).isOne();
    assertThat(copy.dot(0)).isEqualTo(DOT);
    assertThat(copy.value(0)).containsExactly(2);
  }

  @Test
  void listKeepsConcurrentPushesInTheirOrder() {
    SingleElement copy = copy(DataType.LIST, element(new byte[] {1}, 1, 2)).getFirst();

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
