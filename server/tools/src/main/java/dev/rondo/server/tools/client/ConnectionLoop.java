package dev.rondo.server.tools.client;

import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerAddress;
import java.util.function.BooleanSupplier;

/** Many connections on one thread that never blocks, for a load generator. */
public interface ConnectionLoop {
  long TICK_NANOS = 1_000_000;

  /** Strings in replies are truncated to this length. */
  int KEPT_BYTES = 32;

  /** A connection. It takes requests once it is {@linkplain Listener#connected connected}. */
  interface Link {
    void send(byte[]... words);

    void flush();

    /** Closes the connection without telling its listener. */
    void close();
  }

  /** Called on the loop, and never from within a method of the loop or of a link. */
  interface Listener {
    void connected();

    /** Receives the next reply. An array arrives as its length, or as an error that it contains. */
    void replied(RedisValue reply);

    void closed(String reason);
  }

  /** A monotonic time that is never negative. Ticks are due at multiples of {@link #TICK_NANOS}. */
  long nanos();

  /** Begins to connect; only on the loop. */
  Link connect(ServerAddress address, Listener listener);

  /** Runs a task on the loop at each tick, and waits until it returns false. */
  void runWhile(BooleanSupplier tick);
}
