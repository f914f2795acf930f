package dev.rondo.server.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.client.ConnectionLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class WaitingLoopTest implements ConnectionLoop, ConnectionLoop.Link, ConnectionLoop.Listener {
  private final List<String> sent = new ArrayList<>();
  private final List<Long> replies = new ArrayList<>();
  private Listener server;

  @Test
  void aWriteIsAnsweredWhenItsWaitIs() {
    Link link = new WaitingLoop(this).connect(Servers.addresses(1, 1).getFirst(), this);
    for (String command : List.of("GET", "SET", "MULTI", "SADD", "EXEC")) {
      link.send(command.getBytes(UTF_8));
    }
    assertThat(sent).containsExactly("GET", "SET", "WAIT", "MULTI", "SADD", "EXEC", "WAIT");

    for (int i = 0; i < 6; i++) {
      server.replied(new RedisValue.Whole(i));
    }
    assertThat(replies).containsExactly(0L, 1L, 3L, 4L);
    server.replied(new RedisValue.Whole(6));
    assertThat(replies).containsExactly(0L, 1L, 3L, 4L, 5L);
  }

  @Override
  public Link connect(ServerAddress address, Listener listener) {
    server = listener;
    return this;
  }

  @Override
  public void send(byte[]... words) {
    sent.add(new String(words[0], UTF_8));
  }

  @Override
  public void replied(RedisValue reply) {
    replies.add(((RedisValue.Whole) reply).value());
  }

  @Override
  public long nanos() {
    return 0;
  }

  @Override
  public void runWhile(BooleanSupplier tick) {}

  @Override
  public void flush() {}

  @Override
  public void close() {}

  @Override
  public void connected() {}

  @Override
  public void closed(String reason) {}
}
