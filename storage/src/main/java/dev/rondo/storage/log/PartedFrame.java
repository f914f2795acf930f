package dev.rondo.storage.log;

import dev.rondo.storage.bytes.ByteCursor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.zip.CRC32C;

/**
 * A frame that is written in parts while it is built, so that it needs little memory however large
 * it is. Its length stands at its beginning, so its contents are built twice: first only to count
 * them.
 */
final class PartedFrame extends LogFrame {
  private static final int MAX_PART_BYTES = 1 << 20;

  /** Gets the parts. */
  interface Output {
    void append(byte[] bytes, int length) throws IOException;
  }

  private final CRC32C checksum = new CRC32C();
  private final Output output;
  private long sizeBytes;

  PartedFrame(Output output) {
    this.output = output;
    clear();
  }

  @Override
  public ByteCursor room(int moreBytes) {
    ByteCursor bytes = super.room(0);
    if (bytes.position() > 0 && (long) bytes.position() + moreBytes > MAX_PART_BYTES) {
      passOn(bytes);
    }
    return super.room(moreBytes);
  }

  private void passOn(ByteCursor bytes) {
    checksum.update(array(), 0, bytes.position());
    sizeBytes += bytes.position();
    try {
      output.append(array(), bytes.position());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    bytes.clear();
  }

  /** Writes the header. Must be called first, except in the pass that only counts the contents. */
  void begin(long contentBytes, long forced) {
    putHeader(super.room(0).duplicate().clear(), Math.toIntExact(contentBytes), forced);
  }

  /**
   * Ends the frame.
   *
   * @return how many bytes it takes in the log
   */
  long end() {
    passOn(super.room(0));
    super.room(CHECKSUM_BYTES).putInt((int) checksum.getValue());
    passOn(super.room(0));
    return sizeBytes;
  }
}
