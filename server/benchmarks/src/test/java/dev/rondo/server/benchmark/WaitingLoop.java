package dev.rondo.server.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.client.ConnectionLoop;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Connections that send {@code WAIT 1} in the same packet as each write, and pass the write's reply
 * on when WAIT has replied. Redis then acknowledges a write once two servers have it, as Rondo
 * does.
 */
record WaitingLoop(ConnectionLoop loop) implements ConnectionLoop {
  private static final byte[][] WAIT = {
    "WAIT".getBytes(UTF_8), "1".getBytes(UTF_8), "0".getBytes(UTF_8)
  };

  /** The commands of the web workloads that change nothing. */
  private static final Set<String> READS =
      Set.of("PING", "GET", "MGET", "EXISTS", "HGETALL", "LRANGE", "PUBLISH");

  @Override
  public long nanos() {
    return loop.nanos();
  }

  @Override
  public Link connect(ServerAddress address, Listener listener) {
    Connection connection = new Connection(listener);
    connection.link = loop.connect(address, connection);
    return connection;
  }

  @Override
  public void runWhile(BooleanSupplier tick) {
    loop.runWhile(tick);
  }

  private static final class Connection implements Link, Listener {
    private final Listener listener;

    /** For each unanswered command, whether WAIT follows it. */
    private final Queue<Boolean> waits = new ArrayDeque<>();

    private Link link;
    private boolean isInMulti;

    /** The reply of the write whose WAIT is answered next. */
    private RedisValue held;

    Connection(Listener listener) {
      this.listener = listener;
    }

    @Override
    public void send(byte[]... words) {
      String name = new String(words[0], UTF_8);
      isInMulti = name.equals("MULTI") || (isInMulti && !name.equals("EXEC"));
      boolean isWrite = !isInMulti && !READS.contains(name);
      waits.add(isWrite);
      link.send(words);
      if (isWrite) {
        link.send(WAIT);
      }
    }

    @Override
    public void replied(RedisValue reply) {
      if (held != null) {
        RedisValue ofWrite = held;
        held = null;
        listener.replied(reply instanceof RedisValue.Failure ? reply : ofWrite);
      } else if (waits.remove()) {
        held = reply;
      } else {
        listener.replied(reply);
      }
    }

    @Override
    public void flush() {
      link.flush();
    }

    @Override
    public void close() {
      link.close();
    }

    @Override
    public void connected() {
      listener.connected();
    }

    @Override
    public void closed(String reason) {
      listener.closed(reason);
    }
  }
}
