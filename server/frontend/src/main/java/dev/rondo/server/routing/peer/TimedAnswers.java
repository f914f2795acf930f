package dev.rondo.server.routing.peer;

import dev.rondo.cluster.network.transport.FieldReader;
import dev.rondo.cluster.network.transport.FieldWriter;
import dev.rondo.server.session.Timeline;
import dev.rondo.storage.Stage;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;

/**
 * An answer to a forwarded request, after the time that the request has spent in each stage on the
 * answering node: {@code server/FORWARD.md}. Pure.
 */
public final class TimedAnswers {
  /** No RESP, outcome or version begins with this byte. */
  private static final int TIMED = 5;

  private TimedAnswers() {}

  public static byte[] encode(Timeline timeline, byte[] answer) {
    FieldWriter out = new FieldWriter().u8(TIMED);
    for (Stage stage : Stage.values()) {
      out.varint(TimeUnit.NANOSECONDS.toMicros(timeline.nanosIn(stage)));
    }
    return out.raw(answer).done();
  }

  /**
   * Returns an answer without its times, if it has any.
   *
   * @param spent receives the nanoseconds of each stage
   */
  public static byte[] decode(byte[] bytes, ObjLongConsumer<Stage> spent) {
    if (bytes.length == 0 || bytes[0] != TIMED) {
      return bytes;
    }
    FieldReader in = new FieldReader(bytes);
    in.expectVersion(TIMED);
    for (Stage stage : Stage.values()) {
      spent.accept(stage, TimeUnit.MICROSECONDS.toNanos(in.varint()));
    }
    return in.raw(in.remaining());
  }
}
