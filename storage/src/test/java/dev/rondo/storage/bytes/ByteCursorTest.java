package dev.rondo.storage.bytes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.BufferOverflowException;
import java.nio.BufferUnderflowException;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class ByteCursorTest {
  @Test
  void numbersAreBigEndian() {
    ByteCursor cursor = ByteCursor.allocate(32);
    cursor.put((byte) 1).putShort((short) 2).putInt(3).putLong(-4).put(new byte[] {5, 6});

    assertThat(HexFormat.of().formatHex(cursor.written()))
        .isEqualTo("01" + "0002" + "00000003" + "fffffffffffffffc" + "0506");
    assertThat(cursor.flip().get()).isEqualTo((byte) 1);
    assertThat(cursor.getShort()).isEqualTo((short) 2);
    assertThat(cursor.getInt()).isEqualTo(3);
    assertThat(cursor.getLong()).isEqualTo(-4);
    assertThat(cursor.getBytes(2)).containsExactly(5, 6);
    assertThat(cursor.hasRemaining()).isFalse();
  }

  @Test
  void partDoesNotReadItsNeighbours() {
    ByteCursor whole = ByteCursor.wrap(new byte[] {1, 2, 3, 4, 5, 6, 7, 8, 9}).position(1);
    ByteCursor part = whole.part(3);

    assertThatThrownBy(part::getInt).isInstanceOf(BufferUnderflowException.class);
    assertThatThrownBy(() -> part.getBytes(-1)).isInstanceOf(BufferUnderflowException.class);
    assertThat(part.getBytes(3)).containsExactly(2, 3, 4);
    assertThatThrownBy(part::get).isInstanceOf(BufferUnderflowException.class);
    assertThat(whole.get()).isEqualTo((byte) 5);
  }

  @Test
  void partDoesNotOverwriteItsNeighbours() {
    byte[] slab = new byte[6];
    ByteCursor cell = ByteCursor.wrap(slab, 1, 3);

    assertThatThrownBy(() -> cell.putInt(-1)).isInstanceOf(BufferOverflowException.class);
    cell.put(new byte[] {1, 2, 3});
    assertThatThrownBy(() -> cell.put((byte) 4)).isInstanceOf(BufferOverflowException.class);
    assertThat(slab).containsExactly(0, 1, 2, 3, 0, 0);
  }
}
