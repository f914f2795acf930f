package dev.rondo.server.admin.metrics;

import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Error replies by their first word. Scripts can make up words, so beyond {@value #MAX_PREFIXES}
 * different ones the rest is counted under {@value #OVERFLOW}, as in Redis. Thread-safe.
 */
public final class ErrorStatistics {
  static final int MAX_PREFIXES = 128;
  static final String OVERFLOW = "ERRORSTATS_OVERFLOW";

  /** The maximum length of the first word, as in Redis; a longer one is counted as ERR. */
  private static final int MAX_PREFIX_CHARS = 31;

  /** The codes of Rondo's own errors. Any other word comes from a script, and may be a key. */
  private static final Set<String> CODES =
      Set.of(
          """
          ASK BUSY BUSYGROUP BUSYKEY CLUSTERDOWN CONFLICT CROSSSLOT DENIED ERR EXECABORT INVALIDOBJ
          IOERR LOADING MISCONF MOVED NOAUTH NOGROUP NOPERM NOPROTO NOREPLICAS NOSCRIPT NOTBUSY OOM
          READONLY TIMEOUT TRYAGAIN UNBLOCKED UNKILLABLE WRONGPASS WRONGTYPE\
          """
              .split("\\s", -1));

  private final Map<String, LongAdder> counts = new ConcurrentHashMap<>();
  private final Map<String, LongAdder> codes = new ConcurrentHashMap<>();

  /**
   * An error was answered.
   *
   * @param error the reply without its dash: {@code WRONGTYPE Operation against a key ...}
   */
  public void count(String error) {
    String prefix = prefixOf(error);
    LongAdder counter = counts.get(prefix);
    if (counter == null) {
      counter =
          counts.computeIfAbsent(
              counts.size() < MAX_PREFIXES ? prefix : OVERFLOW, _ -> new LongAdder());
    }
    counter.increment();
    codes
        .computeIfAbsent(CODES.contains(prefix) ? prefix : "OTHER", _ -> new LongAdder())
        .increment();
  }

  private static String prefixOf(String error) {
    int blank = error.indexOf(' ');
    return blank > 0 && blank <= MAX_PREFIX_CHARS ? error.substring(0, blank) : "ERR";
  }

  /** How often each first word was answered, for INFO. A word may be a key. */
  public SortedMap<String, Long> stats() {
    return sums(counts);
  }

  /** The counts by error code, for metrics and graphs. Unknown words are counted as OTHER. */
  public SortedMap<String, Long> byCode() {
    return sums(codes);
  }

  private static SortedMap<String, Long> sums(Map<String, LongAdder> counts) {
    SortedMap<String, Long> stats = new TreeMap<>();
    counts.forEach((prefix, counter) -> stats.put(prefix, counter.sum()));
    return stats;
  }

  /** Resets the counters, as CONFIG RESETSTAT does. */
  public void reset() {
    counts.clear();
    codes.clear();
  }
}
