package dev.rondo.server.keyspace.events;

import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.server.config.KeyspaceEvents;
import dev.rondo.server.config.KeyspaceEvents.EventClass;
import java.util.EnumSet;
import java.util.Set;

/** The choice of {@code notify-keyspace-events}, in a form that can be checked fast. */
record EventChoice(boolean onKeyChannel, boolean onEventChannel, Set<KeyEvent.Kind> kinds) {
  static final EventChoice NOTHING = new EventChoice(false, false, Set.of());

  /** Without a channel, or without a class of events, nothing is published. */
  static EventChoice of(KeyspaceEvents setting) {
    Set<KeyEvent.Kind> kinds = EnumSet.noneOf(KeyEvent.Kind.class);
    for (EventClass chosen : setting.classes()) {
      switch (chosen) {
        case GENERIC -> kinds.add(KeyEvent.Kind.GENERIC);
        case STRING -> kinds.add(KeyEvent.Kind.STRING);
        case LIST -> kinds.add(KeyEvent.Kind.LIST);
        case SET -> kinds.add(KeyEvent.Kind.SET);
        case HASH -> kinds.add(KeyEvent.Kind.HASH);
        case ZSET -> kinds.add(KeyEvent.Kind.SORTED_SET);
        case STREAM -> kinds.add(KeyEvent.Kind.STREAM);
        case EVICTED -> kinds.add(KeyEvent.Kind.EVICTED);
        case EXPIRED -> kinds.add(KeyEvent.Kind.EXPIRED);
        case NEW -> kinds.add(KeyEvent.Kind.NEW);
        case OVERWRITTEN -> kinds.add(KeyEvent.Kind.OVERWRITTEN);
        case TYPE_CHANGED -> kinds.add(KeyEvent.Kind.TYPE_CHANGED);
        case KEY_MISS -> kinds.add(KeyEvent.Kind.MISS);
        case MODULE, KEYSPACE, KEYEVENT -> {
          // there are no modules; the others are not event classes
        }
      }
    }
    boolean onKeyChannel = setting.classes().contains(EventClass.KEYSPACE);
    boolean onEventChannel = setting.classes().contains(EventClass.KEYEVENT);
    return kinds.isEmpty() || !(onKeyChannel || onEventChannel)
        ? NOTHING
        : new EventChoice(onKeyChannel, onEventChannel, kinds);
  }
}
