package dev.rondo.server.routing;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.Sessions;
import dev.rondo.server.session.SubscriptionKind;
import dev.rondo.storage.key.Slots;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves the clients of the direct port whose slot map is stale. While a node restarts, the other
 * masters share its slots, so a map of that time lacks a master. Only commands on keys get MOVED;
 * nothing makes a client that scans or subscribes refresh its map.
 *
 * <p>In doubt a listing covers more slots, because a duplicate key is better than a missing one.
 * Thread-safe; one thread calls {@link #tick}, and a session is passed on its event loop.
 */
public final class StaleSlotMaps {
  private static final int MAX_APPLICATIONS = 10_000;

  /** How long it is remembered that a slot map lacked a master: one hour. */
  private static final int OMISSION_TICKS = 4 * 3600;

  /**
   * Identifies an application by all that its connections have in common: host and client library.
   * The library's name is hashed, because it may be of any length.
   */
  private record Application(String host, int libraryHash) {
    static Application of(Session session) {
      String address = session.connection().remoteAddress();
      return new Application(
          address.substring(0, address.lastIndexOf(':') + 1), session.libraryName().hashCode());
    }
  }

  /**
   * The maps that an application got from this node.
   *
   * @param masters the masters in the last map
   * @param omitted former masters that an earlier map lacked; another process on the host may still
   *     use that map
   * @param omittedAtTick when a map last lacked a master
   */
  private record Sent(Set<NodeId> masters, Set<NodeId> omitted, long omittedAtTick) {}

  private final SlotMasters masters;
  private final Sessions sessions;

  /** For each slot, the id of the newest client at the last time that this node was its master. */
  private final AtomicLongArray ownUntilSession = new AtomicLongArray(Slots.COUNT);

  /** The maps sent to each application, least recently used first. */
  @GuardedBy("this")
  private final Map<Application, Sent> sent = new LinkedHashMap<>(16, 0.75f, true);

  /** For each recent master, the last tick at which it was a master. */
  @GuardedBy("this")
  private final Map<NodeId, Long> masterAtTick = new HashMap<>();

  @GuardedBy("this")
  private long ticks;

  /** The id of the newest client at the last tick. */
  private long lastSession;

  public StaleSlotMaps(SlotMasters masters, Sessions sessions) {
    this.masters = masters;
    this.sessions = sessions;
  }

  SlotMasters masters() {
    return masters;
  }

  /** Redirects clients sooner, because this node has begun to stop. */
  public void drain() {
    masters.drain();
  }

  /** To be called four times per second. */
  public void tick() {
    boolean hasSettled = masters.tick();
    noteMasters(masters.all());
    long newest = sessions.lastId();
    masters.recentlyOwn().stream().forEach(slot -> ownUntilSession.lazySet(slot, newest));
    BitSet inherited = masters.inherited();
    if (newest > lastSession && !inherited.isEmpty()) {
      for (Session session : sessions.all()) {
        if (session.id() > lastSession && session.connection().isDirect()) {
          session.slotMap().connectedWithout(inherited);
        }
      }
    }
    lastSession = newest;
    if (hasSettled) {
      for (Session session : sessions.all()) {
        if (session.connection().isDirect() && session.subscriptions().shardChannels() > 0) {
          session.connection().execute(() -> checkShardChannels(session));
        }
      }
    }
  }

  private synchronized void noteMasters(Set<NodeId> all) {
    long now = ++ticks;
    for (NodeId master : all) {
      masterAtTick.put(master, now);
    }
    masterAtTick.values().removeIf(tick -> now - tick > OMISSION_TICKS);
  }

  private void checkShardChannels(Session session) {
    checkSubscriber(
        session,
        session.subscriptions().names(SubscriptionKind.SHARD_CHANNEL).stream().map(Bytes::of));
  }

  /**
   * Disconnects a subscriber of a shard channel that has moved away from this node. It would get
   * each message twice after subscribing at the new master. Redis pushes {@code sunsubscribe},
   * after which most clients silently get nothing; after a disconnect they subscribe again. A
   * client that does so here is served, because its new connection is younger than the move.
   */
  void checkSubscriber(Session session, Stream<byte[]> channels) {
    if (channels
        .mapToInt(Slots::of)
        .anyMatch(slot -> wasOwn(session, slot) && masters.stableOther(slot) != null)) {
      session.connection().executeLater(session.connection()::closeAfterReplies);
    }
  }

  private boolean wasOwn(Session session, int slot) {
    return session.id() <= ownUntilSession.get(slot);
  }

  /** Notes that a client gets the slot map. */
  void mapSent(Session session) {
    Set<NodeId> all = masters.all();
    Application application = Application.of(session);
    synchronized (this) {
      Sent before = sent.getOrDefault(application, new Sent(all, Set.of(), ticks));
      Set<NodeId> omitted = new HashSet<>(masterAtTick.keySet());
      omitted.removeAll(all);
      long atTick = omitted.isEmpty() ? before.omittedAtTick() : ticks;
      omitted.addAll(recentlyOmitted(before));
      sent.put(application, new Sent(all, Set.copyOf(omitted), atTick));
      if (sent.size() > MAX_APPLICATIONS) {
        sent.remove(sent.keySet().iterator().next());
      }
    }
  }

  @GuardedBy("this")
  private Set<NodeId> recentlyOmitted(Sent maps) {
    return ticks - maps.omittedAtTick() > OMISSION_TICKS ? Set.of() : maps.omitted();
  }

  /** The masters that a client surely knows; null if it got its map elsewhere. */
  private synchronized @Nullable Set<NodeId> mastersSentTo(Session session) {
    Sent maps = sent.get(Application.of(session));
    if (maps == null) {
      return null;
    }
    Set<NodeId> known = new HashSet<>(maps.masters());
    known.removeAll(recentlyOmitted(maps));
    return known;
  }

  /** Notes that a client has sent a command on a slot to this node. */
  void routed(Session session, int slot) {
    session.slotMap().routed(slot, masters.wasOwnAtTick(slot), masters.version());
  }

  /** The slots that KEYS covers. Its callers expect no duplicates. */
  BitSet ofKeys(Session session) {
    return session.slotMap().knows(masters.version(), masters.all().size())
        ? masters.own()
        : possiblyExpected(session);
  }

  /**
   * The slots that SCAN covers. Even a client with a current map may have chosen its nodes with an
   * old one.
   */
  BitSet ofScan(Session session) {
    BitSet slots = possiblyExpected(session);
    session.slotMap().widenScan(slots);
    return slots;
  }

  /** The slots that the client may get from no other node. */
  private BitSet possiblyExpected(Session session) {
    BitSet slots = masters.ownOrPreferred();
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      if (wasOwn(session, slot)) {
        slots.set(slot);
      }
    }
    // clients connect on demand, so a map may be older than all its connections
    Set<NodeId> known = mastersSentTo(session);
    if (known != null && !known.containsAll(masters.all())) {
      slots.or(masters.notOf(known));
    }
    return slots;
  }
}
