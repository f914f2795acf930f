package dev.rondo.server.keyspace.events;

import dev.rondo.server.session.Subscriptions;
import dev.rondo.storage.key.Key;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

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
    if (onKeyChannel) {
      subscriptions.publishEvent(key.slot(), keyChannel(), name());
    }
    if (onEventChannel) {
      subscriptions.publishEvent(key.slot(), eventChannel(), key.bytes());
    }
  }

  /** The channels on which it is published. */
  public List<byte[]> channels() {
    List<byte[]> channels = new ArrayList<>(2);
    if (onKeyChannel) {
      channels.add(keyChannel());
    }
    if (onEventChannel) {
      channels.add(eventChannel());
    }
    return channels;
  }

  private byte[] name() {
    return event.getBytes(StandardCharsets.ISO_8859_1);
  }

  private byte[] keyChannel() {
    return channel("__keyspace@", key.bytes());
  }

  private byte[] eventChannel() {
    return channel("__keyevent@", name());
  }

  private byte[] channel(String prefix, byte[] rest) {
    byte[] head = (prefix + key.database() + "__:").getBytes(StandardCharsets.ISO_8859_1);
    byte[] channel = new byte[head.length + rest.length];
    System.arraycopy(head, 0, channel, 0, head.length);
    System.arraycopy(rest, 0, channel, head.length, rest.length);
    return channel;
  }
}
