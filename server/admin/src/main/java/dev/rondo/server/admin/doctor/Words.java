package dev.rondo.server.admin.doctor;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Numbers and lists for the sentences of findings. */
final class Words {
  private static final int MAX_NAMED = 5;
  private static final List<String> UNITS = List.of("bytes", "KB", "MB", "GB", "TB", "PB", "EB");
  private static final int UNIT_BITS = 10;

  private Words() {}

  /** A number with its noun: {@code 1 slot} or {@code 16,384 slots}. */
  static String count(long number, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
  }

  static String bytes(long bytes) {
    int unit = (Long.SIZE - 1 - Long.numberOfLeadingZeros(Math.max(1, bytes))) / UNIT_BITS;
    return unit == 0
        ? count(bytes, "byte")
        : String.format(
            Locale.ROOT, "%.1f %s", (double) bytes / (1L << (unit * UNIT_BITS)), UNITS.get(unit));
  }

  /** A duration in the largest unit of which it has at least two. */
  static String duration(long millis) {
    Duration time = Duration.ofMillis(millis);
    if (time.toDays() >= 2) {
      return count(time.toDays(), "day");
    } else if (time.toHours() >= 2) {
      return count(time.toHours(), "hour");
    }
    return time.toMinutes() >= 2
        ? count(time.toMinutes(), "minute")
        : count(time.toSeconds(), "second");
  }

  /** Joins names as {@code a, b and c}; a long list ends with the number of the others. */
  static String list(List<String> names) {
    int named = names.size() > MAX_NAMED ? MAX_NAMED - 1 : names.size() - 1;
    String last = names.size() > MAX_NAMED ? (names.size() - named) + " more" : names.get(named);
    return named == 0 ? last : String.join(", ", names.subList(0, named)) + " and " + last;
  }
}
