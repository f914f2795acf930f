package dev.rondo.server.admin.metrics;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;

/**
 * The commands that took long, the newest first. Bounded in entries, in arguments of an entry and
 * in bytes of an argument, with Redis's texts for what was cut off. Any thread may call any method;
 * asking whether a command was slow takes no lock.
 */
public final class SlowLog {
  /** A longer command is cut. */
  public static final int MAX_ARGUMENTS = 32;

  /** A longer argument is cut. */
  public static final int MAX_ARGUMENT_BYTES = 128;

  /**
   * One slow command.
   *
   * @param id counts up from 0 as long as the process lives
   * @param timeSeconds when it was logged, seconds since 1970
   * @param durationMicros how long it took
   * @param stageMicros where that time went, by the name of the stage
   * @param arguments what was called, cut to the bounds; the arrays must not be changed
   * @param clientAddress the peer, {@code host:port}
   * @param clientName the name the client gave itself, or empty
   */
  public record Entry(
      long id,
      long timeSeconds,
      long durationMicros,
      Map<String, Long> stageMicros,
      List<byte[]> arguments,
      String clientAddress,
      String clientName) {}

  @GuardedBy("this")
  private final Deque<Entry> entries = new ArrayDeque<>();

  private volatile long thresholdMicros;
  private volatile int maxEntries;

  private record Sample(long timeSeconds, long nanos) {}

  /** The last request that {@link #samplesQueued} has accepted. */
  private volatile Sample queued = new Sample(-1, 0);

  @GuardedBy("this")
  private long nextId;

  /**
   * @param thresholdMicros see {@link #setThresholdMicros}
   * @param maxEntries see {@link #setMaxEntries}
   */
  public SlowLog(long thresholdMicros, int maxEntries) {
    this.thresholdMicros = thresholdMicros;
    this.maxEntries = maxEntries;
  }

  /** Sets the minimum duration of logged commands; 0 logs all, a negative number none. */
  public void setThresholdMicros(long micros) {
    thresholdMicros = micros;
  }

  /** Sets the maximum number of entries. */
  public void setMaxEntries(int entries) {
    maxEntries = entries;
  }

  /** Whether a command of this duration should be logged. */
  public boolean isSlow(long elapsedNanos) {
    long threshold = thresholdMicros;
    return threshold >= 0 && maxEntries > 0 && elapsedNanos / 1000 >= threshold;
  }

  /**
   * Whether to log a request that was slow only because it was queued. One slow command delays
   * many, which must not push it out of the log. So that is the first of each second, and then each
   * that has waited twice as long as the last.
   */
  public boolean samplesQueued(long timeSeconds, long nanos) {
    Sample last = queued;
    boolean isNews = timeSeconds != last.timeSeconds() || nanos >= 2 * last.nanos();
    if (isNews) {
      queued = new Sample(timeSeconds, nanos);
    }
    return isNews;
  }

  /** Logs a command; the arguments are copied as far as they are kept. */
  public synchronized void add(
      long timeSeconds,
      long durationMicros,
      Map<String, Long> stageMicros,
      byte[][] arguments,
      String clientAddress,
      String clientName) {
    entries.addFirst(
        new Entry(
            nextId++,
            timeSeconds,
            durationMicros,
            stageMicros,
            cut(arguments),
            clientAddress,
            clientName));
    while (entries.size() > maxEntries) {
      entries.removeLast();
    }
  }

  /** The newest entries, up to the given count; all of them for -1. */
  public synchronized List<Entry> latest(long count) {
    return entries.stream().limit(count < 0 ? Long.MAX_VALUE : count).toList();
  }

  /** How many entries there are. */
  public synchronized int size() {
    return entries.size();
  }

  /** Drops all entries; ids continue counting. */
  public synchronized void clear() {
    entries.clear();
  }

  private static List<byte[]> cut(byte[][] arguments) {
    boolean tooMany = arguments.length > MAX_ARGUMENTS;
    int kept = tooMany ? MAX_ARGUMENTS - 1 : arguments.length;
    List<byte[]> cut = new ArrayList<>();
    for (int i = 0; i < kept; i++) {
      cut.add(cut(arguments[i]));
    }
    if (tooMany) {
      cut.add(
          ("... (" + (arguments.length - kept) + " more arguments)")
              .getBytes(StandardCharsets.US_ASCII));
    }
    return List.copyOf(cut);
  }

  private static byte[] cut(byte[] argument) {
    if (argument.length <= MAX_ARGUMENT_BYTES) {
      return argument.clone();
    }
    byte[] note =
        ("... (" + (argument.length - MAX_ARGUMENT_BYTES) + " more bytes)")
            .getBytes(StandardCharsets.US_ASCII);
    byte[] cut = Arrays.copyOf(argument, MAX_ARGUMENT_BYTES + note.length);
    System.arraycopy(note, 0, cut, MAX_ARGUMENT_BYTES, note.length);
    return cut;
  }
}
