package dev.rondo.storage.log;

import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.Hashes;
import java.util.Arrays;

/**
 * A reusable buffer in which one frame of the log is built: header, contents and checksum. For one
 * thread at a time.
 */
public sealed class LogFrame permits PartedFrame {
  /** "RLFR": lets a reader find the next frame after a corrupt one. */
  static final int MARKER = 0x524C4652;

  /** Marker, length of the contents, and up to where the log was on the disk. */
  static final int HEADER_BYTES = 4 + 4 + 8;

  static final int CHECKSUM_BYTES = 4;

  private static final int INITIAL_BYTES = 64 << 10;

  /** A buffer that has grown beyond this is not kept for the next frame. */
  private static final int MAX_KEPT_BYTES = 4 << 20;

  private ByteCursor bytes = ByteCursor.allocate(INITIAL_BYTES);

  /** Makes the frame empty. */
  public void clear() {
    if (bytes.capacity() > MAX_KEPT_BYTES) {
      bytes = ByteCursor.allocate(INITIAL_BYTES);
    }
    bytes.clear().position(HEADER_BYTES);
  }

  /** Returns the buffer to write contents to, at its position, with room for {@code moreBytes}. */
  public ByteCursor room(int moreBytes) {
    int needed = Math.addExact(Math.addExact(bytes.position(), moreBytes), CHECKSUM_BYTES);
    if (needed > bytes.capacity()) {
      int doubled = (int) Math.min(2L * bytes.capacity(), Integer.MAX_VALUE - 8);
      ByteCursor larger = ByteCursor.allocate(Math.max(needed, doubled));
      bytes = larger.put(bytes.array(), 0, bytes.position());
    }
    return bytes;
  }

  /** A copy of the contents, as a reader of the log gets them. */
  public byte[] contents() {
    return Arrays.copyOfRange(bytes.array(), HEADER_BYTES, bytes.position());
  }

  public int contentBytes() {
    return bytes.position() - HEADER_BYTES;
  }

  /** Appends the contents to a buffer. */
  public void copyContents(ByteCursor into) {
    into.put(bytes.array(), HEADER_BYTES, contentBytes());
  }

  /** The array behind {@link #room}. */
  byte[] array() {
    return bytes.array();
  }

  /** Whether there are no contents. */
  public boolean isEmpty() {
    return bytes.position() == HEADER_BYTES;
  }

  /** How many bytes the frame takes in the log. */
  int sizeBytes() {
    return bytes.position() + CHECKSUM_BYTES;
  }

  /**
   * Completes the frame; its bytes are the first {@link #sizeBytes} of the array.
   *
   * @param forced up to which position the log is known to be on the disk
   */
  byte[] complete(long forced) {
    int end = room(0).position();
    putHeader(bytes.duplicate().clear(), end - HEADER_BYTES, forced);
    bytes.putInt(end, Hashes.crc32c(bytes.array(), 0, end));
    return bytes.array();
  }

  static void putHeader(ByteCursor into, int contentBytes, long forced) {
    into.putInt(MARKER).putInt(contentBytes).putLong(forced);
  }
}
