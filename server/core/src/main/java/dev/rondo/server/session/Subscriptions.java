package dev.rondo.server.session;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.redis.syntax.GlobPattern;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which clients of this node get which messages (Redis documentation, "Redis Pub/Sub"). Channels
 * are carried as text, one character per byte.
 *
 * <p>Clients are added and removed on their event loops; everything may be called by many threads.
 */
public final class Subscriptions {
  private static final long SUBSCRIPTION_BYTES = 384;

  private final Map<SubscriptionKind, Map<String, Subscribers>> byKind =
      new EnumMap<>(SubscriptionKind.class);

  /**
   * The subscribers of one channel or pattern.
   *
   * @param pattern the name as a pattern; null for a channel
   */
  private record Subscribers(@Nullable GlobPattern pattern, Set<Session> sessions) {
    static Subscribers of(SubscriptionKind kind, String name) {
      return new Subscribers(
          kind == SubscriptionKind.PATTERN ? GlobPattern.compile(bytes(name)) : null,
          ConcurrentHashMap.newKeySet());
    }
  }

  /**
   * What clients subscribe to.
   *
   * @param pattern null for a channel
   */
  public record Name(String text, @Nullable GlobPattern pattern) {
    public boolean coversAny(Set<String> channels) {
      return pattern == null
          ? channels.contains(text)
          : channels.stream().anyMatch(each -> pattern.matches(bytes(each)));
    }

    /** Whether it may cover a channel that begins with a prefix. */
    public boolean mayCover(String prefix) {
      String start = pattern == null ? text : text.split("[*?\\[\\\\]", 2)[0];
      return start.startsWith(prefix) || (pattern != null && prefix.startsWith(start));
    }
  }

  private volatile IntPredicate isOwnSlot = _ -> true;

  public Subscriptions() {
    for (SubscriptionKind kind : SubscriptionKind.values()) {
      byKind.put(kind, new ConcurrentHashMap<>());
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  /** Sets the slots whose keyspace events the clients of the direct port get. */
  public void ownSlots(IntPredicate isOwn) {
    isOwnSlot = isOwn;
  }

  /**
   * What a subscription takes, here and in the session. A compiled pattern is larger than its text.
   */
  private static long bytesOf(SubscriptionKind kind, String name) {
    return SUBSCRIPTION_BYTES
        + (kind == SubscriptionKind.PATTERN ? GlobPattern.BYTES_PER_BYTE : 1L) * name.length();
  }

  /**
   * Subscribes a client to the names to which it is not subscribed yet.
   *
   * @return the client's count after each name; null, and nothing is done, if there is no room
   */
  public int @Nullable [] add(Session session, SubscriptionKind kind, List<String> names) {
    OwnSubscriptions own = session.subscriptions();
    long bytes =
        names.stream()
            .distinct()
            .filter(name -> !own.of(kind).contains(name))
            .mapToLong(name -> bytesOf(kind, name))
            .sum();
    if (!session.connection().keep(bytes)) {
      return null;
    }
    int[] counts = new int[names.size()];
    for (int i = 0; i < counts.length; i++) {
      add(session, kind, names.get(i));
      counts[i] = own.countLike(kind);
    }
    return counts;
  }

  private void add(Session session, SubscriptionKind kind, String name) {
    if (session.subscriptions().add(kind, name)) {
      // Atomic for each name, so that a set that is about to be thrown away gets no new client.
      of(kind)
          .compute(
              name,
              (_, old) -> {
                Subscribers subscribers = old == null ? Subscribers.of(kind, name) : old;
                subscribers.sessions().add(session);
                return subscribers;
              });
    }
  }

  /** Ends a client's subscription, if there is one. */
  public void remove(Session session, SubscriptionKind kind, String name) {
    if (session.subscriptions().remove(kind, name)) {
      boolean _ = session.connection().keep(-bytesOf(kind, name));
      of(kind)
          .computeIfPresent(
              name,
              (_, subscribers) -> {
                subscribers.sessions().remove(session);
                return subscribers.sessions().isEmpty() ? null : subscribers;
              });
    }
  }

  /** Ends all subscriptions of a client. */
  public void removeAll(Session session) {
    for (SubscriptionKind kind : SubscriptionKind.values()) {
      for (String name : session.subscriptions().names(kind)) {
        remove(session, kind, name);
      }
    }
  }

  private Map<String, Subscribers> of(SubscriptionKind kind) {
    Map<String, Subscribers> names = byKind.get(kind);
    if (names == null) {
      throw new IllegalStateException("no map for " + kind);
    }
    return names;
  }

  private Set<Session> sessions(SubscriptionKind kind, String name) {
    Subscribers subscribers = of(kind).get(name);
    return subscribers == null ? Set.of() : subscribers.sessions();
  }

  /** Whether there are no subscribers on this node. */
  public boolean isEmpty() {
    return byKind.values().stream().allMatch(Map::isEmpty);
  }

  /**
   * Sends a message to this node's clients.
   *
   * @param kind CHANNEL, which clients with a matching pattern get too, or SHARD_CHANNEL
   * @return how many times it was sent
   */
  public int publish(SubscriptionKind kind, byte[] channel, byte[] message) {
    return publish(kind, channel, message, null);
  }

  /**
   * Sends a message to this node's clients, and returns how many times it was sent.
   *
   * @param unanswered the publisher, if it still waits for its reply, which must precede the
   *     message; otherwise null
   */
  public int publish(
      SubscriptionKind kind,
      byte[] channel,
      byte[] message,
      @Nullable ClientConnection unanswered) {
    return publish(kind, channel, message, unanswered, _ -> true);
  }

  /**
   * Publishes the event of a key. Cluster clients subscribe on every master, so on the direct port
   * only the master of the key's slot sends it, unless that was down when the client connected.
   */
  public void publishEvent(int slot, byte[] channel, byte[] message) {
    publish(
        SubscriptionKind.CHANNEL,
        channel,
        message,
        null,
        client ->
            !client.connection().isDirect()
                || isOwnSlot.test(slot)
                || client.slotMap().hasMissedMasterOf(slot));
  }

  private int publish(
      SubscriptionKind kind,
      byte[] channel,
      byte[] message,
      @Nullable ClientConnection unanswered,
      Predicate<Session> isReceiver) {
    String name = new String(channel, StandardCharsets.ISO_8859_1);
    int receivers = send(sessions(kind, name), isReceiver, unanswered, kind, channel, message);
    return kind == SubscriptionKind.CHANNEL
        ? receivers + publishToPatterns(channel, message, unanswered, isReceiver)
        : receivers;
  }

  /**
   * Closes subscribers that have missed messages, and sends them no further ones.
   *
   * @return how many were closed
   */
  public int close(Predicate<Name> names, Predicate<Session> clients) {
    Set<Session> closed = new HashSet<>();
    for (Map<String, Subscribers> ofKind : byKind.values()) {
      ofKind.forEach((name, subscribers) -> {
        if (names.test(new Name(name, subscribers.pattern()))) {
          subscribers.sessions().stream().filter(clients).forEach(closed::add);
        }
      });
    }
    // a client leaves its subscriptions on its own event loop, which is too late for the next
    // message
    byKind
        .values()
        .forEach(ofKind -> ofKind.values().forEach(each -> each.sessions().removeAll(closed)));
    closed.forEach(session -> session.connection().closeNow());
    return closed.size();
  }

  /** How many times {@link #publish} would send a message now. */
  public int receivers(SubscriptionKind kind, byte[] channel) {
    int receivers = sessions(kind, new String(channel, StandardCharsets.ISO_8859_1)).size();
    if (kind == SubscriptionKind.CHANNEL) {
      for (Subscribers each : of(SubscriptionKind.PATTERN).values()) {
        GlobPattern pattern = each.pattern();
        receivers += pattern != null && pattern.matches(channel) ? each.sessions().size() : 0;
      }
    }
    return receivers;
  }

  private int publishToPatterns(
      byte[] channel,
      byte[] message,
      @Nullable ClientConnection unanswered,
      Predicate<Session> isReceiver) {
    int receivers = 0;
    for (Map.Entry<String, Subscribers> each : of(SubscriptionKind.PATTERN).entrySet()) {
      GlobPattern pattern = each.getValue().pattern();
      if (pattern != null && pattern.matches(channel)) {
        byte[] name = bytes(each.getKey());
        Set<Session> sessions = each.getValue().sessions();
        receivers +=
            send(
                sessions, isReceiver, unanswered, SubscriptionKind.PATTERN, name, channel, message);
      }
    }
    return receivers;
  }

  /** Sends a message of these parts, after its type, and returns the number of receivers. */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  private static int send(
      Set<Session> to,
      Predicate<Session> isReceiver,
      @Nullable ClientConnection unanswered,
      SubscriptionKind kind,
      byte[]... parts) {
    Consumer<ReplyWriter> message =
        out -> {
          out.push(1 + parts.length);
          out.bulk(kind.messageName());
          for (byte[] part : parts) {
            out.bulk(part);
          }
        };
    int receivers = 0;
    for (Session session : to) {
      if (!isReceiver.test(session)) {
        continue;
      }
      if (session.connection() == unanswered) {
        session.connection().pushBehindReplies(message);
      } else {
        session.connection().push(message);
      }
      receivers++;
    }
    return receivers;
  }

  /**
   * Counts local subscribers by name. A channel's count excludes pattern subscribers.
   *
   * @param names the channels or patterns; empty for all that have subscribers
   * @return the numbers by name, without names that have no subscriber
   */
  public Map<String, Long> subscribers(SubscriptionKind kind, Collection<String> names) {
    Map<String, Long> counts = new HashMap<>();
    for (String name : names.isEmpty() ? of(kind).keySet() : names) {
      int count = sessions(kind, name).size();
      if (count > 0) {
        counts.put(name, (long) count);
      }
    }
    return counts;
  }

  /** How many different names of a kind have subscribers. */
  public int count(SubscriptionKind kind) {
    return of(kind).size();
  }

  /** The names of a kind that have subscribers. */
  public Stream<String> names(SubscriptionKind kind) {
    return of(kind).keySet().stream();
  }
}
