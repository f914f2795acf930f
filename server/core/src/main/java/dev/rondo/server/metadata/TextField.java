package dev.rondo.server.metadata;

import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.network.transport.FieldWriter;
import java.nio.charset.Charset;
import org.jspecify.annotations.Nullable;

/** A text in the formats of {@code server/METADATA.md}: a length of four bytes, and the bytes. */
public final class TextField {
  private static final int ABSENT = -1;

  private TextField() {}

  public static void write(FieldWriter out, @Nullable String text, Charset charset) {
    if (text == null) {
      out.i32(ABSENT);
    } else {
      byte[] bytes = text.getBytes(charset);
      out.i32(bytes.length).raw(bytes);
    }
  }

  public static String read(FieldReader in, Charset charset) {
    return new String(in.raw(in.i32()), charset);
  }

  public static @Nullable String readOptional(FieldReader in, Charset charset) {
    int length = in.i32();
    return length == ABSENT ? null : new String(in.raw(length), charset);
  }
}
