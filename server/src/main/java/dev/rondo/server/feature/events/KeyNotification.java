package dev.rondo.server.feature.events;

import dev.rondo.server.session.Subscriptions;
import dev.rondo.storage.key.Key;
import java.nio.charset.StandardCharsets;

/**
 * One event of one key for subscribers (Redis documentation, "Redis keyspace notifications").
 *
 * @param key the key
 * @param event the event's name
 * @param onKeyChannel whether it is published on {@code __keyspace@<db>__:<key>}
 * @param onEventChannel whether it is published on {@code __keyevent@<db>__:<event>}
 */
public record KeyNotification(Key key, String event, boolean onKeyChannel, boolean onEventChannel) {
  /** Publishes it to this node's subscribers, first on the key's channel, as Redis does. */
  public void publish(Subscriptions subscriptions) {
    byte[] name = event.getBytes(StandardCharsets.ISO_8859_1);
    if (onKeyChannel) {
      byte[] channel = channel("__keyspace@", key.bytes());
      subscriptions.publishEvent(key.slot(), channel, name);
    }
    if (onEventChannel) {
      subscriptions.publishEvent(key.slot(), channel("__keyevent@", name), key.bytes());
    }
  }

  private byte[] channel(String prefix, byte[] rest) {
    byte[] head = (prefix + key.database() + "__:").getBytes(StandardCharsets.ISO_8859_1);
    byte[] channel = new byte[head.length + rest.length];
    System.arraycopy(head, 0, channel, 0, head.length);
    System.arraycopy(rest, 0, channel, head.length, rest.length);
    return channel;
  }
}
