package dev.rondo.cluster.repair.antientropy;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.store.VersionHash;
import dev.rondo.storage.version.RowVersion;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Holds bytes of PROTOCOL.md, "Anti-entropy". */
final class RowListTest {
  private static final Key KEY = new Key(3, "k1".getBytes(US_ASCII));
  private static final Entry TOMBSTONE =
      new Entry(
          DataType.STRING, RowVersion.EMPTY.advance(5, 130), Entry.NO_EXPIRY, 0, Elements.NONE);

  @Test
  void rowBytesAreFixed() {
    byte[] bytes = RowList.encode(List.of(new ScanChunk.Row(KEY, TOMBSTONE)));
    assertThat(HexFormat.of().formatHex(bytes))
        .isEqualTo("03" + "026b31" + "0e" + "010101" + "01" + "0000000000000005" + "8201");
    List<ScanChunk.Row> read = RowList.decode(bytes);
    assertThat(read).hasSize(1);
    assertThat(read.getFirst().key()).isEqualTo(KEY);
    assertThat(read.getFirst().entry()).isEqualTo(TOMBSTONE);
  }

  @Test
  void truncatedListIsRefused() {
    byte[] bytes = RowList.encode(List.of(new ScanChunk.Row(KEY, TOMBSTONE)));
    for (int length = 1; length < bytes.length; length++) {
      byte[] cut = Arrays.copyOf(bytes, length);
      assertThatThrownBy(() -> RowList.decode(cut)).isInstanceOf(StoreException.class);
    }
  }

  @Test
  void versionHashIsFixed() {
    assertThat(Long.toHexString(VersionHash.of(KEY, TOMBSTONE))).isEqualTo("93b85447549744b4");
    assertThat(VersionHash.of(KEY.inDatabase(0), TOMBSTONE))
        .isEqualTo(VersionHash.of(KEY, TOMBSTONE));
  }
}
