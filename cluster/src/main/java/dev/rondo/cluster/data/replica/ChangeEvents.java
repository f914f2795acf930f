package dev.rondo.cluster.data.replica;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The keyspace notifications of a change: its own, and those that follow from the old and the new
 * entry. Pure. The order is Redis's: {@code new} comes before the change's own, {@code del} of an
 * emptied collection after it.
 */
final class ChangeEvents {
  private ChangeEvents() {}

  /**
   * Returns the events of a change.
   *
   * @param current the entry that the update received
   * @param written the entry that is stored now; null when nothing changed or the row was purged
   */
  static List<KeyEvent> of(
      @Nullable Entry current, Change<?> change, @Nullable Entry written, long nowMillis) {
    Change.Effect effect = change.effect();
    if (effect instanceof Change.Keep || isPublished(change)) {
      return change.events();
    }
    boolean isGone = written == null || written.isTombstone();
    if (effect instanceof Change.Delete) {
      boolean isMiss = change.events().contains(KeyEvent.MISSED);
      return current == null && !isMiss ? List.of() : change.events();
    }
    if (isGone && effect instanceof Change.PutCollection) {
      return current == null ? List.of() : KeyEvent.DELETED.alone();
    }
    List<KeyEvent> all = new ArrayList<>(change.events());
    if (current == null) {
      all.add(all.indexOf(KeyEvent.MISSED) + 1, KeyEvent.NEW);
    } else if (effect instanceof Change.Edit && hasExpiredFields(current, nowMillis)) {
      all.add(0, KeyEvent.FIELDS_EXPIRED);
    } else if (written != null && !isGone && replaces(all)) {
      // RESTORE counts the key as new, and publishes these last
      int at = all.contains(KeyEvent.NEW) ? all.size() : 0;
      all.addAll(at, KeyEvent.ofReplacement(current.type(), written.type()));
    }
    if (isGone) {
      // Redis stores an entry with a past expiry and notices that later
      all.add(effect instanceof Change.Edit ? KeyEvent.DELETED : KeyEvent.EXPIRED);
    }
    return all;
  }

  @SuppressWarnings("ReferenceEquality") // the sentinel is equal to any other empty list
  private static boolean isPublished(Change<?> change) {
    return change.events() == Change.PUBLISHED;
  }

  private static boolean hasExpiredFields(Entry current, long nowMillis) {
    return current.type() == DataType.HASH
        && current.shownElements() instanceof MapElements fields
        && fields.fieldExpiries().firstMillis() < nowMillis;
  }

  private static boolean replaces(List<KeyEvent> events) {
    for (KeyEvent event : events) {
      if (event.replaces()) {
        return true;
      }
    }
    return false;
  }
}
