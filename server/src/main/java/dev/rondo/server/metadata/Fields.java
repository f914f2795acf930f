package dev.rondo.server.metadata;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads and writes the fields of the formats in {@code server/METADATA.md}. */
public final class Fields {
  private static final int ABSENT = -1;

  /** Writes fields. */
  public interface Encoder {
    void writeTo(DataOutputStream out) throws IOException;
  }

  private Fields() {}

  public static byte[] encode(Encoder encoder) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      encoder.writeTo(new DataOutputStream(bytes));
    } catch (IOException e) {
      throw new UncheckedIOException("an array cannot fail", e);
    }
    return bytes.toByteArray();
  }

  /**
   * Reads all bytes.
   *
   * @throws IllegalArgumentException if there are too few or too many
   */
  public static <T> T decode(byte[] bytes, Function<ByteBuffer, T> decoder) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    try {
      T value = decoder.apply(in);
      if (in.hasRemaining()) {
        throw new IllegalArgumentException("trailing bytes after metadata");
      }
      return value;
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("truncated metadata", e);
    }
  }

  static void requireVersion(long found, int expected) {
    if (found != expected) {
      throw new IllegalArgumentException("metadata of version " + found);
    }
  }

  static void writeStamp(DataOutputStream out, Stamp stamp) throws IOException {
    out.writeLong(stamp.time());
    out.writeLong(stamp.node());
  }

  static Stamp stamp(ByteBuffer in) {
    return new Stamp(in.getLong(), in.getLong());
  }

  public static void writeText(DataOutputStream out, @Nullable String text, Charset charset)
      throws IOException {
    if (text == null) {
      out.writeInt(ABSENT);
    } else {
      byte[] bytes = text.getBytes(charset);
      out.writeInt(bytes.length);
      out.write(bytes);
    }
  }

  public static @Nullable String optionalText(ByteBuffer in, Charset charset) {
    int length = in.getInt();
    return length == ABSENT ? null : text(in, length, charset);
  }

  public static String text(ByteBuffer in, Charset charset) {
    return text(in, in.getInt(), charset);
  }

  static String text(ByteBuffer in, int length, Charset charset) {
    if (length < 0 || length > in.remaining()) {
      throw new IllegalArgumentException("%d bytes are missing".formatted(length));
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return new String(bytes, charset);
  }
}
