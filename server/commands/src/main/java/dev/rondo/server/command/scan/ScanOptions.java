package dev.rondo.server.command.scan;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.storage.store.ScanChunk;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The options of SCAN, and of HSCAN and its variants. An unknown type is accepted and matches no
 * key.
 *
 * @param filter MATCH
 * @param count COUNT: about how many keys or elements to look at
 * @param typeName TYPE in lower case, null for any
 * @param withValues false with NOVALUES
 */
record ScanOptions(KeyFilter filter, long count, @Nullable String typeName, boolean withValues) {
  private static final long DEFAULT_COUNT = 10;

  /** Reads options from position {@code from} to the end; if one is repeated, the last counts. */
  static ScanOptions parse(byte[][] arguments, int from) {
    return parse(arguments, from, true, false);
  }

  /** The options of an {@link ElementScan}: no TYPE, and NOVALUES only for a hash. */
  static ScanOptions ofElements(byte[][] arguments, int from, boolean ofHash) {
    return parse(arguments, from, false, ofHash);
  }

  private static ScanOptions parse(
      byte[][] arguments, int from, boolean mayHaveType, boolean mayOmitValues) {
    KeyFilter filter = KeyFilter.ALL;
    long count = DEFAULT_COUNT;
    String typeName = null;
    boolean withValues = true;
    for (Arguments in = new Arguments(arguments, from); in.hasNext(); ) {
      if (in.take("MATCH")) {
        filter = KeyFilter.matching(in.next());
      } else if (in.take("COUNT")) {
        count = in.nextLong();
        Arguments.require(count >= 1);
      } else if (mayHaveType && in.take("TYPE")) {
        typeName = in.nextText().toLowerCase(Locale.ROOT);
      } else {
        Arguments.require(in.take("NOVALUES"));
        if (!mayOmitValues) {
          throw CommandException.refusal("ERR NOVALUES option can only be used in HSCAN");
        }
        withValues = false;
      }
    }
    return new ScanOptions(filter, count, typeName, withValues);
  }

  boolean shows(ScanChunk.Row row) {
    return (typeName == null || typeName.equals(row.entry().type().redisName()))
        && filter.shows(row);
  }
}
