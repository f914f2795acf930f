package dev.rondo.server.admin.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Gives an existing key the value of a backup, and leaves its TTL alone.
 *
 * <p>Spring Session decides from two fields of its hash whether a session is valid, so these count
 * as part of the TTL. Its indexed repository logs a user out by setting one of them to zero, and
 * keeps the hash for five minutes: the saved field would make that session valid again.
 */
public final class Overwrite {
  private static final byte[] TIMEOUT = "maxInactiveInterval".getBytes(US_ASCII);
  private static final byte[] LAST_ACCESS = "lastAccessedTime".getBytes(US_ASCII);

  private Overwrite() {}

  /** The result is false if the key has that value already. */
  public static Change<Boolean> of(Entry saved, Entry current) {
    boolean isSameType = current.type() == saved.type();
    if (!(saved.shownElements() instanceof MapElements wanted)) {
      byte[] value = saved.stringValue();
      return isSameType
              && current.stringLength() == value.length
              && Arrays.equals(current.stringValue(), value)
          ? Change.keep(false)
          : new Change<>(
              true,
              new Change.PutString(
                  value, current.expireAtMillis(), /* ifExists= */ true, /* keepsExpiry= */ true));
    }
    if (isSameType && current.shownElements() instanceof MapElements present) {
      if (isSpringSession(saved)) {
        ElementEdits edits = attributeEdits(wanted, present);
        return Change.edit(!edits.isEmpty(), DataType.HASH, edits);
      }
      if (present.dottedValues() == wanted.size()
          && IntStream.range(0, wanted.size())
              .allMatch(i -> Arrays.equals(wanted.value(i), present.get(wanted.key(i))))) {
        return Change.keep(false);
      }
    }
    return Change.updateCollection(true, current, saved.type(), ElementEdits.copyOf(wanted));
  }

  public static boolean isSpringSession(Entry entry) {
    return entry.type() == DataType.HASH
        && entry.shownElements() instanceof MapElements fields
        && fields.contains(TIMEOUT);
  }

  /** Edits, unlike a copy, also leave a concurrent logout in another data centre in effect. */
  private static ElementEdits attributeEdits(MapElements wanted, MapElements present) {
    ElementEdits edits = new ElementEdits();
    for (int i = 0; i < wanted.size(); i++) {
      byte[] field = wanted.key(i);
      byte[] value = wanted.value(i);
      byte[] now = present.get(field);
      // a time of another length comes from another serializer, which the application cannot read
      boolean stays =
          Arrays.equals(field, TIMEOUT)
              || (Arrays.equals(field, LAST_ACCESS) && now != null && now.length == value.length);
      if (!stays && !Arrays.equals(value, now)) {
        edits.put(field, value);
      }
    }
    for (int i = 0; i < present.size(); i++) {
      if (!wanted.contains(present.key(i))) {
        edits.remove(present.key(i));
      }
    }
    return edits;
  }
}
