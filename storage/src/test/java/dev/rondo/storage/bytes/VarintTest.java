package dev.rondo.storage.bytes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.storage.StoreException;
import java.nio.BufferUnderflowException;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class VarintTest {
  @ParameterizedTest
  @CsvSource({
    "0, 00",
    "1, 01",
    "127, 7f",
    "128, 8001",
    "300, ac02",
    "9223372036854775807, ffffffffffffffff7f",
    "-1, ffffffffffffffffff01",
  })
  void hasTheBytesOfTheFormat(long value, String hex) {
    byte[] expected = HexFormat.of().parseHex(hex);
    ByteCursor buffer = ByteCursor.allocate(10);
    Varint.write(value, buffer);
    assertThat(buffer.written()).isEqualTo(expected);
    assertThat(Varint.sizeOf(value)).isEqualTo(expected.length);
    assertThat(Varint.read(buffer.flip())).isEqualTo(value);
  }

  @ParameterizedTest
  @ValueSource(strings = {"8000", "ff8000", "ffffffffffffffffff02", "ffffffffffffffffffff01"})
  void refusesNeedlessAndExcessiveBytes(String hex) {
    ByteCursor bytes = ByteCursor.wrap(HexFormat.of().parseHex(hex));
    assertThatThrownBy(() -> Varint.read(bytes)).isInstanceOf(StoreException.class);
  }

  @Test
  void refusesACountOfMoreThanCanFollow() {
    ByteCursor bytes = ByteCursor.wrap(new byte[] {3, 0, 0, 0, 0, 0});
    assertThat(Varint.readCount(bytes.duplicate(), 1)).isEqualTo(3);
    assertThatThrownBy(() -> Varint.readCount(bytes, 2)).isInstanceOf(StoreException.class);
  }

  @Test
  void numbersOfEachLengthEndAtTheLimitAndNotBeyond() {
    for (int bits = 1; bits <= Long.SIZE; bits++) {
      long value = -1L >>> (Long.SIZE - bits);
      int size = Varint.sizeOf(value);
      ByteCursor into = ByteCursor.allocate(32).position(1);
      Varint.write(value, into);

      ByteCursor whole = ByteCursor.wrap(into.array(), 1, size);
      assertThat(Varint.read(whole)).isEqualTo(value);
      assertThat(whole.hasRemaining()).isFalse();
      assertThatThrownBy(() -> Varint.read(ByteCursor.wrap(into.array(), 1, size - 1)))
          .isInstanceOf(BufferUnderflowException.class);
    }
  }

  @Test
  void writesSevenBitsInEachByteAndNothingBeyondTheLimit() {
    for (int bits = 1; bits <= Long.SIZE; bits++) {
      for (long value : new long[] {1L << (bits - 1), -1L >>> (Long.SIZE - bits)}) {
        int length = Varint.sizeOf(value);
        for (int room = length; room <= length + Long.BYTES; room++) {
          byte[] bytes = new byte[1 + room + Long.BYTES];
          Arrays.fill(bytes, (byte) 42);
          ByteCursor into = ByteCursor.wrap(bytes, 1, room);
          Varint.write(value, into);

          assertThat(into.position()).isEqualTo(1 + length);
          for (int i = 0; i < length; i++) {
            long expected = (value >>> (7 * i) & 0x7F) | (i < length - 1 ? 0x80 : 0);
            assertThat(bytes[1 + i]).isEqualTo((byte) expected);
          }
          assertThat(bytes[0]).isEqualTo((byte) 42);
          assertThat(Arrays.copyOfRange(bytes, 1 + room, bytes.length)).containsOnly(42);
        }
      }
    }
  }
}
