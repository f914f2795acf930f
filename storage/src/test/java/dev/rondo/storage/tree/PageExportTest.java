package dev.rondo.storage.tree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.storage.bytes.ByteCursor;
import java.nio.ByteBuffer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A tree is read through an export and an import, as on another node. */
class PageExportTest {
  private static final int SIZE = 200_000;
  private static final PageTree TREE =
      PageTree.empty(Measure.COUNT)
          .edit(IntStream.range(0, SIZE).mapToObj(i -> Edit.of(key(i), new byte[20])).toList());

  private final PageExport export = new PageExport();
  private int requests;
  private final PageImport pages =
      new PageImport((id, more, into) -> {
        requests++;
        into.add(export.pages(id, more));
      });
  private final PageTree remote = remote();

  private static byte[] key(int i) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(i).array();
  }

  private PageTree remote() {
    PageTree exported = TREE.exportedBy(export);
    ByteCursor root = ByteCursor.allocate(exported.rootSizeBytes());
    exported.encodeRoot(root);
    pages.add(export.ends());
    return PageTree.decodeRoot(ByteCursor.wrap(root.array()), pages, Measure.COUNT);
  }

  @Test
  void bothEndsNeedNoRequest() {
    assertThat(remote.keyAt(0)).isEqualTo(key(0));
    assertThat(remote.keyAt(SIZE - 1)).isEqualTo(key(SIZE - 1));
    assertThat(requests).isZero();
    assertThat(pages.bytes()).isLessThan(64 << 10);
  }

  @Test
  void someLookUpsFetchLittle() {
    for (int i = 1; i < 10; i++) {
      assertThat(remote.indexOf(key(i * SIZE / 10))).isEqualTo(i * SIZE / 10);
    }
    assertThat(pages.bytes()).isLessThan(SIZE * 24L / 10);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void allElementsTakeFewRequests(boolean isReversed) {
    for (int i = 0; i < SIZE; i++) {
      int place = isReversed ? SIZE - 1 - i : i;
      assertThat(ByteBuffer.wrap(remote.keyAt(place)).getInt()).isEqualTo(place);
    }
    assertThat(requests).isLessThan(60);
  }

  @Test
  void pageThatNoneRefersToIsRefused() {
    assertThatThrownBy(() -> export.pages(SIZE, 0)).isInstanceOf(IllegalArgumentException.class);
  }
}
