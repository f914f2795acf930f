package dev.rondo.server.redis.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class BatchWriterTest implements BatchTarget {
  private final Deque<byte[]> sent = new ArrayDeque<>();
  private final Deque<String> errors = new ArrayDeque<>();
  private final Map<Key, Integer> storedSizes = new HashMap<>();
  private final List<String> replies = new ArrayList<>();
  private Predicate<byte[]> breaksConnection = _ -> false;
  private final List<Duration> pauses = new ArrayList<>();
  private boolean isDown;
  private int mostCommands;
  private long mostBytes;
  private long seconds;

  /** Each look at the clock takes a second, so the fifth failure in a row is the last. */
  private final BatchWriter writer =
      new BatchWriter(
          this, new RetryPolicy(4_000, () -> Instant.ofEpochSecond(seconds++), pauses::add));

  @Override
  public void connect(Key key) throws IOException {
    if (isDown) {
      throw new IOException("refused");
    }
  }

  @Override
  public void send(Key key, byte[]... command) {
    sent.add(command[0]);
    mostCommands = Math.max(mostCommands, sent.size());
    mostBytes = Math.max(mostBytes, sent.stream().mapToLong(value -> value.length).sum());
  }

  @Override
  public void flush() {}

  @Override
  public RedisValue read(Key key) throws IOException {
    byte[] value = sent.remove();
    if (breaksConnection.test(value)) {
      throw new IOException("reset");
    } else if (!errors.isEmpty()) {
      return new RedisValue.Failure(errors.remove());
    }
    storedSizes.put(key, value.length);
    return new RedisValue.Text("OK");
  }

  @Override
  public void disconnect() {
    sent.clear();
  }

  private static Key key(Object name) {
    return new Key(0, name.toString().getBytes(UTF_8));
  }

  private void write(Object name, long size) throws IOException {
    writer.write(
        key(name),
        (reply, again) -> replies.add(name + " " + reply + (again ? " again" : "")),
        new byte[(int) size]);
  }

  @Test
  void windowIsBoundedInCommandsAndBytes() throws IOException {
    for (int i = 0; i < 3_200; i++) {
      write(i, i < 3_000 ? 1 : 100_000);
    }
    writer.drain();

    assertThat(replies).hasSize(3_200);
    assertThat(mostCommands).isEqualTo(BatchWriter.MAX_COMMANDS);
    assertThat(mostBytes).isBetween(BatchWriter.MAX_BYTES / 2, BatchWriter.MAX_BYTES);
  }

  @Test
  void retryDoesNotOvertakeALaterWrite() throws IOException {
    errors.addAll(List.of("TIMEOUT", "ERR no"));
    write("a", 1);
    write("b", 1);
    write("a", 2);
    writer.drain();

    assertThat(storedSizes).isEqualTo(Map.of(key("a"), 2));
    assertThat(replies).containsExactly("b Failure[message=ERR no]", "a OK again", "a OK");
  }

  @Test
  void commandsInFlightAreSentAgainOnANewConnection() throws IOException {
    int[] reads = {0};
    breaksConnection = _ -> ++reads[0] == 2;
    for (String name : List.of("a", "b", "c")) {
      write(name, 1);
    }
    writer.drain();

    assertThat(replies).containsExactly("a OK", "b OK again", "c OK again");
  }

  @Test
  void valueThatBreaksEveryConnectionFailsAlone() throws IOException {
    breaksConnection = value -> value.length > 1;
    write("a", 1);
    write("large", BatchWriter.LARGE_BYTES);
    write("b", 1);
    writer.drain();

    assertThat(replies).containsExactly("a OK", "large Failure[message=ERR reset] again", "b OK");
  }

  @Test
  void outageEndsTheLoadAndIsNotBlamedOnAValue() {
    isDown = true;

    assertThatThrownBy(() -> write("large", BatchWriter.LARGE_BYTES)).hasMessage("refused");
    assertThat(replies).isEmpty();
    assertThat(pauses).map(Duration::toMillis).containsExactly(20L, 40L, 80L, 160L);
  }
}
