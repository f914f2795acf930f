package dev.rondo.server.session;

import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** All connected clients. Thread-safe. */
public final class Sessions {
  private final ConcurrentMap<Long, Session> byId = new ConcurrentHashMap<>();
  private final List<Consumer<Session>> listeners = new CopyOnWriteArrayList<>();
  private final AtomicLong lastId;
  private final AtomicInteger connected = new AtomicInteger();

  private final ClientMemory memory;

  /** Clients whose memory is not limited. */
  public Sessions() {
    this(ClientMemory.unlimited());
  }

  /** The clients of a single node, whose ids begin at 1. */
  public Sessions(ClientMemory memory) {
    this(memory, 0);
  }

  private Sessions(ClientMemory memory, long lastId) {
    this.memory = memory;
    this.lastId = new AtomicLong(lastId);
  }

  /**
   * The clients of a member of a cluster. Their ids begin at a random number, so they differ from
   * those of other nodes and of earlier starts without any coordination. They stay below 2^53,
   * because JavaScript rounds larger numbers.
   */
  public static Sessions ofMember(ClientMemory memory, RandomGenerator random) {
    return new Sessions(memory, random.nextLong(1L << 52));
  }

  /** The account of all these clients. */
  public ClientMemory memory() {
    return memory;
  }

  /** An id that no client had before. */
  public long nextId() {
    return lastId.incrementAndGet();
  }

  /** The id of the newest client. Later clients get higher ones. */
  public long lastId() {
    return lastId.get();
  }

  /**
   * Counts a new client.
   *
   * @return false, without counting it, if the limit is reached
   */
  public boolean tryConnect(int maxClients) {
    if (connected.incrementAndGet() <= maxClients) {
      return true;
    }
    connected.decrementAndGet();
    return false;
  }

  /** Counts a new client to which the limit does not apply. */
  public void connectBeyondLimit() {
    connected.incrementAndGet();
  }

  /** Stops counting a client that disconnected. */
  public void disconnected() {
    connected.decrementAndGet();
  }

  public void add(Session session) {
    byId.put(session.id(), session);
  }

  public void remove(Session session) {
    byId.remove(session.id());
    listeners.forEach(listener -> listener.accept(session));
  }

  /** Adds a listener that receives each removed session, on that session's event loop. */
  public void afterRemoval(Consumer<Session> listener) {
    listeners.add(listener);
  }

  public @Nullable Session find(long id) {
    return byId.get(id);
  }

  /** All sessions at about this moment, in no order. */
  public Collection<Session> all() {
    return byId.values();
  }

  public int count() {
    return connected.get();
  }

  /** Disconnects the clients that were idle for longer than a timeout, unless that is 0. */
  public void disconnectIdle(int timeoutSeconds, InstantSource clock) {
    long timeoutMillis = timeoutSeconds * 1000L;
    if (timeoutMillis == 0) {
      return;
    }
    long limitMillis = clock.millis() - timeoutMillis;
    for (Session session : all()) {
      if (!session.monitor()
          && !session.blocked()
          && !session.subscriptions().any()
          && session.activity().lastInteractionMillis() < limitMillis) {
        session.connection().closeIdle(limitMillis);
      }
    }
  }
}
