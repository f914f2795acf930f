package dev.rondo.storage.writebehind;

import static dev.rondo.storage.entry.StoredRow.NOT_INDEXED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.table.ExpiryIndex;
import dev.rondo.storage.table.Family;
import dev.rondo.storage.table.Table;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class IndexChangesTest {
  private static final byte[] A = {'a'};
  private static final byte[] B = {'b'};

  private final IndexChanges changes = new IndexChanges();

  private static final class NotingBatch implements Table.Batch {
    final List<String> operations = new ArrayList<>();

    private void note(String sign, Family family, byte[] key) {
      assertThat(family).isEqualTo(Family.EXPIRY);
      operations.add(sign + ExpiryIndex.millis(key) + (char) key[Long.BYTES]);
    }

    @Override
    public void put(Family family, byte[] key, byte[] value) {
      note("+", family, key);
    }

    @Override
    public void delete(Family family, byte[] key) {
      note("-", family, key);
    }

    @Override
    public void deleteRange(Family family, byte[] first, byte[] end) {
      operations.add("range");
    }

    @Override
    public long sizeBytes() {
      return operations.size();
    }

    @Override
    public void write() {
      operations.add("write");
    }

    @Override
    public void close() {
      operations.add("close");
    }
  }

  private List<String> drained() {
    NotingBatch batch = new NotingBatch();
    changes.drainTo(batch);
    return batch.operations;
  }

  @Test
  void reachTheBatchOnceAndInTheOrderOfTime() {
    changes.move(A, 20, 40);
    changes.move(B, 30, 10);

    assertThat(drained()).containsExactly("+10b", "-20a", "-30b", "+40a");
    assertThat(drained()).isEmpty();
  }

  @Test
  void changesOfOnePlaceKeepTheirOrder() {
    changes.move(A, NOT_INDEXED, 20);
    changes.move(A, 20, NOT_INDEXED);
    changes.move(B, 10, NOT_INDEXED);
    changes.move(B, NOT_INDEXED, 10);

    assertThat(drained()).containsExactly("-10b", "+10b", "+20a", "-20a");
  }
}
