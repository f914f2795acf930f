package dev.rondo.server.command.replies;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.Bytes;
import java.util.function.ObjIntConsumer;

/**
 * A reply that may be as long as a value, and is therefore written item by item. It can be written
 * once, by one thread at a time.
 */
public interface LongReply {
  /** Writes the next item; returns whether another one follows. */
  boolean writeNext(ReplyWriter out);

  /** About how many elements of the value it contains; all of them by default. */
  default int elements() {
    return Integer.MAX_VALUE;
  }

  /** Writes all items at once. */
  default void writeAll(ReplyWriter out) {
    boolean more = true;
    while (more) {
      more = writeNext(out);
    }
  }

  /** A reply of one item. */
  static LongReply of(Reply whole) {
    return of(whole, 0, (_, _) -> {});
  }

  /** A header followed by {@code count} items, numbered from 0. */
  static LongReply of(Reply header, int count, ObjIntConsumer<ReplyWriter> item) {
    return new LongReply() {
      private int next = -1;

      @Override
      public boolean writeNext(ReplyWriter out) {
        if (next < 0) {
          header.writeTo(out);
        } else {
          item.accept(out, next);
        }
        return ++next < count;
      }

      @Override
      public int elements() {
        return count;
      }
    };
  }

  /** Begins a string whose bytes are written with {@link ReplyWriter#encoded}. */
  static void beginBulk(long length, ReplyWriter out) {
    out.encoded(Bytes.of("$" + length + "\r\n"));
  }

  /** Ends such a string. */
  static void endBulk(ReplyWriter out) {
    out.encoded(Bytes.of("\r\n"));
  }
}
