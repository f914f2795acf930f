package dev.rondo.server.admin.backup;

import java.io.IOException;
import java.io.InputStream;

/** A given number of bytes of a stream. It ignores more, and fails if there are fewer. */
final class ExactInput extends InputStream {
  private final InputStream in;
  private long remaining;

  ExactInput(InputStream in, long bytes) {
    this.in = in;
    this.remaining = bytes;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    if (remaining == 0) {
      return -1;
    }
    int read = in.read(into, offset, (int) Math.min(length, remaining));
    if (read < 0) {

      throw new IOException("the data was truncated: " + remaining + " bytes are missing");
    }
    remaining -= read;
    return read;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
