package dev.rondo.cluster.data.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.cluster.network.transport.KeyedRow;
import dev.rondo.storage.key.Key;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WriteRecordTest {
  private static final String BYTES =
      "01" // emptied databases
          + ("05" + "0000000000000102")
          + ("00" + "00000001" + "61" + "00000002" + "0a0b")
          + ("05" + "00000002" + "6262" + "00000000");

  private static final WriteRecord ROWS =
      new WriteRecord(
          Map.of(5, 0x102L), List.of(row(0, "a", new byte[] {10, 11}), row(5, "bb", new byte[0])));

  private static KeyedRow row(int database, String key, byte[] bytes) {
    return new KeyedRow(new Key(database, key.getBytes(StandardCharsets.UTF_8)), bytes);
  }

  @Test
  void bytesStayTheSame() {
    assertThat(HexFormat.of().formatHex(encoded())).isEqualTo(BYTES);
    WriteRecord back = WriteRecord.decode(ByteBuffer.wrap(HexFormat.of().parseHex(BYTES)));
    assertThat(back.flushed()).isEqualTo(ROWS.flushed());
    assertThat(back.rows()).usingRecursiveFieldByFieldElementComparator().isEqualTo(ROWS.rows());
  }

  @Test
  void sizeIsThatOfTheBytes() {
    long rows = ROWS.rows().stream().mapToLong(KeyedRow::size).sum();
    assertThat(encoded()).hasSize((int) rows + 1 + 1 + 8);
  }

  @Test
  void truncatedRowsAreRefused() {
    byte[] bytes = encoded();
    int betweenRows = 1 + 9 + (int) ROWS.rows().getFirst().size();
    for (int length = 0; length < bytes.length; length++) {
      byte[] cut = Arrays.copyOf(bytes, length);
      if (length != betweenRows && length != 1 + 9) {
        assertThatThrownBy(() -> WriteRecord.decode(ByteBuffer.wrap(cut)))
            .isInstanceOf(IllegalArgumentException.class);
      }
    }
  }

  private static byte[] encoded() {
    ByteBuffer out = ByteBuffer.allocate(Math.toIntExact(ROWS.size()));
    ROWS.encode(out);
    return out.array();
  }
}
