package dev.rondo.server.edge.sentinel;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.redis.syntax.GlobPattern;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The channels and patterns of one connection. Each character of a name stands for one byte. */
final class SentinelSubscriptions {
  /** Far more than a sentinel has channels. */
  static final int MAX_NAMES = 64;

  static final int MAX_NAME_BYTES = 256;

  private final Set<String> channels = new LinkedHashSet<>();
  private final Set<String> patterns = new LinkedHashSet<>();

  boolean any() {
    return count() > 0;
  }

  private int count() {
    return channels.size() + patterns.size();
  }

  void subscribe(boolean arePatterns, List<String> names, ReplyWriter out) {
    Set<String> own = arePatterns ? patterns : channels;
    if (count() + names.stream().filter(name -> !own.contains(name)).count() > MAX_NAMES
        || names.stream().anyMatch(name -> name.length() > MAX_NAME_BYTES)) {
      out.error("ERR too many or too long subscriptions for a sentinel");
      return;
    }
    for (String name : names) {
      own.add(name);
      begin(arePatterns ? "psubscribe" : "subscribe", 3, out);
      out.bulk(name.getBytes(ISO_8859_1));
      out.integer(count());
    }
  }

  /**
   * @param names empty for all
   */
  void unsubscribe(boolean arePatterns, List<String> names, ReplyWriter out) {
    Set<String> own = arePatterns ? patterns : channels;
    String kind = arePatterns ? "punsubscribe" : "unsubscribe";
    if (names.isEmpty() && own.isEmpty()) {
      begin(kind, 3, out);
      out.nil();
      out.integer(count());
    }
    for (String name : names.isEmpty() ? List.copyOf(own) : names) {
      own.remove(name);
      begin(kind, 3, out);
      out.bulk(name.getBytes(ISO_8859_1));
      out.integer(count());
    }
  }

  /** Writes the message once for each subscription that it matches. */
  void publish(String channel, String message, ReplyWriter out) {
    if (channels.contains(channel)) {
      begin("message", 3, out);
      out.bulk(channel);
      out.bulk(message);
    }
    for (String pattern : patterns) {
      byte[] bytes = pattern.getBytes(ISO_8859_1);
      if (GlobPattern.compile(bytes).matches(channel.getBytes(ISO_8859_1))) {
        begin("pmessage", 4, out);
        out.bulk(bytes);
        out.bulk(channel);
        out.bulk(message);
      }
    }
  }

  private static void begin(String kind, int size, ReplyWriter out) {
    out.push(size);
    out.bulk(kind);
  }
}
