package dev.rondo.server.keyspace.events;

import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.cluster.data.keyspace.KeyEventListener;
import dev.rondo.server.config.KeyspaceEvents;
import dev.rondo.server.session.Subscriptions;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;

/**
 * Publishes the events of keys that {@code notify-keyspace-events} selects. Thread-safe; the events
 * of one thread are published in their order.
 */
public final class KeyspaceNotifications implements KeyEventListener {
  private final Subscriptions subscriptions;
  private final RemoteSubscribers others;
  private final ExpiryPublisher expiries;
  private volatile EventChoice choice = EventChoice.NOTHING;

  /**
   * @param subscriptions of this node's clients
   */
  public KeyspaceNotifications(
      Subscriptions subscriptions, RemoteSubscribers others, ExpiryPublisher expiries) {
    this.subscriptions = subscriptions;
    this.others = others;
    this.expiries = expiries;
  }

  /** Changes the selected events. */
  public void choose(KeyspaceEvents setting) {
    choice = EventChoice.of(setting);
  }

  /** Whether an event is among the selected ones. */
  public boolean publishes(KeyEvent event) {
    return choice.kinds().contains(event.kind());
  }

  @Override
  public boolean isListening() {
    return !choice.kinds().isEmpty();
  }

  @Override
  public void happened(Key key, KeyEvent event) {
    EventChoice now = choice;
    if (now.kinds().contains(event.kind())) {
      KeyNotification notification =
          new KeyNotification(key, event.name(), now.onKeyChannel(), now.onEventChannel());
      notification.publish(subscriptions);
      others.send(notification);
    }
  }

  @Override
  public void expired(Key key, Entry ended) {
    if (isListening() && expiries.publishesHere(key, ended)) {
      ended(key, ended);
    }
  }

  /** Publishes an expiry, without checking that this node coordinates the slot. */
  void ended(Key key, Entry ended) {
    if (ended.endsWithFields()) {
      // the hash's last field expired, which deletes the key (Redis 7.4)
      happened(key, KeyEvent.FIELDS_EXPIRED);
      happened(key, KeyEvent.DELETED);
    } else {
      happened(key, KeyEvent.EXPIRED);
    }
  }
}
