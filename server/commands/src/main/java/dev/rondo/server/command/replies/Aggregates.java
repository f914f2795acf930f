package dev.rondo.server.command.replies;

import dev.rondo.resp.ReplyWriter;
import java.util.List;
import java.util.Map;

/** Writes the arrays and maps that several families of commands reply. */
public final class Aggregates {
  private Aggregates() {}

  public static void integers(List<Integer> numbers, ReplyWriter out) {
    out.array(numbers.size());
    numbers.forEach(out::integer);
  }

  /** Writes a map whose whole numbers are integers, and whose other values are texts. */
  public static void fields(Map<String, ?> fields, ReplyWriter out) {
    out.map(fields.size());
    fields.forEach((name, value) -> {
      out.bulk(name);
      if (value instanceof Long || value instanceof Integer) {
        out.integer(((Number) value).longValue());
      } else {
        out.bulk(value.toString());
      }
    });
  }
}
