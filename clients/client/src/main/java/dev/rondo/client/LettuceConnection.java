package dev.rondo.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisChannelWriter;
import io.lettuce.core.StatefulRedisConnectionImpl;
import io.lettuce.core.codec.RedisCodec;
import io.lettuce.core.protocol.PushHandler;
import io.lettuce.core.protocol.RedisCommand;
import java.time.Duration;

/** A connection of Lettuce that turns each command into a {@link LettuceRequest}. */
final class LettuceConnection<K, V> extends StatefulRedisConnectionImpl<K, V> {
  final Failover failover;
  final Retries retries;
  final Transactions transactions = new Transactions();

  /** Counts the commands of each thread, so that a retry does not follow a later command. */
  @SuppressWarnings("ThreadLocalUsage") // the order matters only within one connection
  private final ThreadLocal<Sequence> sequences = ThreadLocal.withInitial(Sequence::new);

  /** A sequence's lock orders a retry and the next command of its thread. */
  static final class Sequence {
    @GuardedBy("this")
    private long last;

    synchronized long next() {
      return ++last;
    }

    synchronized boolean runIfLast(long number, Runnable retry) {
      if (number == last) {
        retry.run();
      }
      return number == last;
    }
  }

  LettuceConnection(
      RedisChannelWriter writer,
      PushHandler pushes,
      RedisCodec<K, V> codec,
      Duration timeout,
      ClientOptions options,
      Failover failover,
      Retries retries) {
    super(writer, pushes, codec, timeout, options.getJsonParser());
    this.failover = failover;
    this.retries = retries;
  }

  @Override
  protected <T> RedisCommand<K, V, T> preProcessCommand(RedisCommand<K, V, T> command) {
    String name = Commands.name(command.getType().getBytes());
    Transactions.Sending sending = transactions.next(name);
    LettuceRequest<K, V, T> request =
        new LettuceRequest<>(
            super.preProcessCommand(command), name, sending, this, sequences.get());
    request.limitTheWaitForANode();
    return request;
  }
}
