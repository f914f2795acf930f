package dev.rondo.compat.differential;

import dev.rondo.compat.support.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Reduces replies about streams to their comparable parts. */
final class Streams {
  private static final String ID = "\\d+-\\d+";

  /** Of consumers, groups and streams. */
  private static final Set<String> LEFT_OUT =
      Set.of(
          "idle",
          "inactive",
          "seen-time",
          "active-time",
          "radix-tree-keys",
          "radix-tree-nodes",
          "nacked-count",
          "consumers");

  private Streams() {}

  /**
   * A reply without timestamps and idle times, and without consumers that have nothing pending, of
   * which versions of Redis make more or fewer.
   */
  static Reply withoutTimes(Reply reply) {
    if (!reply.isAggregate() || reply.isNull()) {
      return reply;
    }
    List<Reply> parts = reply.children();
    if (isNamed(parts)) {
      return reply.withChildren(withoutPairs(parts));
    }
    int size = parts.size();
    // [id, consumer, time, deliveries] or, of one consumer, [id, time, deliveries].
    if ((size == 3 || size == 4) && isId(parts.getFirst()) && parts.get(size - 2).type() == ':') {
      List<Reply> kept = new ArrayList<>(parts);
      kept.remove(size - 2);
      return reply.withChildren(kept);
    }
    return reply.withChildren(
        parts.stream().filter(part -> !isIdle(part)).map(Streams::withoutTimes).toList());
  }

  /** XINFO STREAM without the fields that Redis 8.6 has about idempotent producers. */
  static Reply withoutProducers(Reply reply) {
    List<Reply> parts = reply.children();
    if (!isNamed(parts)) {
      return reply;
    }
    List<Reply> kept = new ArrayList<>();
    for (int i = 0; i + 1 < parts.size(); i += 2) {
      if (!parts.get(i).string().matches("(idmp|pids|iids)-.*")) {
        kept.addAll(parts.subList(i, i + 2));
      }
    }
    return reply.withChildren(kept);
  }

  /** A reply without the counts of what its groups have read, and have yet to read. */
  static Reply withoutProgress(Reply reply) {
    if (!reply.isAggregate() || reply.isNull()) {
      return reply;
    }
    List<Reply> parts = new ArrayList<>(reply.children());
    for (String name : List.of("entries-read", "lag")) {
      int at = isNamed(parts) ? parts.indexOf(Reply.bulk(name)) : -1;
      if (at >= 0) {
        parts.subList(at, at + 2).clear();
      }
    }
    return reply.withChildren(parts).mapChildren(Streams::withoutProgress);
  }

  private static boolean isNamed(List<Reply> parts) {
    return parts.size() % 2 == 0 && !parts.isEmpty() && isWord(parts.getFirst(), "name", "length");
  }

  private static boolean isWord(Reply part, String... words) {
    return part.type() == '$' && !part.isNull() && Set.of(words).contains(part.string());
  }

  private static boolean isId(Reply part) {
    return part.type() == '$' && !part.isNull() && part.string().matches(ID);
  }

  private static List<Reply> withoutPairs(List<Reply> parts) {
    List<Reply> kept = new ArrayList<>();
    for (int i = 0; i < parts.size(); i += 2) {
      boolean isCount = parts.get(i + 1).type() == ':';
      boolean isList = isWord(parts.get(i), "consumers") && !isCount;
      if (isList || !LEFT_OUT.contains(parts.get(i).string())) {
        kept.add(parts.get(i));
        kept.add(withoutTimes(parts.get(i + 1)));
      }
    }
    return kept;
  }

  /** Whether it is a consumer that has nothing pending. */
  private static boolean isIdle(Reply part) {
    if (!part.isAggregate() || part.isNull() || !isNamed(part.children())) {
      return false;
    }
    boolean isConsumer = false;
    boolean hasNothing = false;
    for (int i = 0; i < part.children().size(); i += 2) {
      String name = part.children().get(i).string();
      Reply value = part.children().get(i + 1);
      isConsumer |= name.equals("idle") || name.equals("seen-time");
      hasNothing |= (name.equals("pending") || name.equals("pel-count")) && isZero(value);
    }
    return isConsumer && hasNothing;
  }

  private static boolean isZero(Reply value) {
    return value.type() == ':' && value.integer() == 0;
  }
}
