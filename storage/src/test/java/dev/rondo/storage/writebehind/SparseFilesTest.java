package dev.rondo.storage.writebehind;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.bodies.BodyLog;
import dev.rondo.storage.entry.Body;
import java.util.List;
import org.junit.jupiter.api.Test;

class SparseFilesTest {

  private final SparseFiles files =
      new SparseFiles(
          List.of(
              new BodyLog.Segment(1, 1000),
              new BodyLog.Segment(1001, 1000),
              new BodyLog.Segment(3001, 1000)),
          0.5,
          file -> false);

  private void add(long position, int length) {
    files.add(Body.logged(position, length), () -> (int) -position);
  }

  @Test
  void emptiestFilesComeFirstWithTheirBodiesInOrder() {
    add(701, 100);
    add(1, 200);
    add(1001, 600);
    add(4001, 900); // in a later file

    List<SparseFiles.Sparse> sparse = files.emptiest(300);

    assertThat(sparse).extracting(file -> file.segment.start()).containsExactly(3001L, 1L);
    SparseFiles.Sparse first = sparse.get(1);
    assertThat(List.of(first.position(0), first.position(1))).containsExactly(1L, 701L);
    assertThat(List.of(first.length(1), first.rowHash(1))).containsExactly(100, -701);
  }

  @Test
  void fileThatHasToWaitForRoomStillCountsAsSparse() {
    add(1, 300);
    add(1001, 600);
    add(1601, 100);

    assertThat(files.emptiest(299)).hasSize(1);
    assertThat(files.garbageBytes()).isEqualTo(2000);
    assertThat(files.denseGarbageBytes()).isEqualTo(300);
  }
}
