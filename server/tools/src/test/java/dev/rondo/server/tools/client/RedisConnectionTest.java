package dev.rondo.server.tools.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.redis.reply.ServerErrorException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The client against a socket that the test reads and writes. */
class RedisConnectionTest {
  private static final int PATIENT_MILLIS = 60_000;
  private static final List<byte[]> PING = RedisConnection.words(List.of("PING"));

  private RedisConnection client;
  private Socket server;

  private void connect(String password, int timeoutMillis) throws IOException {
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      client =
          RedisConnection.open(
              new ServerAddress(
                  "127.0.0.1", listener.getLocalPort(), "", password, null, timeoutMillis));
      server = listener.accept();
    }
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    server.close();
  }

  private void answer(String bytes) throws IOException {
    server.getOutputStream().write(bytes.getBytes(ISO_8859_1));
  }

  private static <T> FutureTask<T> inBackground(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    new Thread(task).start();
    return task;
  }

  @Test
  void readsEveryKindOfReply() throws IOException {
    connect("", PATIENT_MILLIS);
    answer("*8\r\n+OK\r\n:-7\r\n$2\r\n\u00ff\n\r\n$0\r\n\r\n$-1\r\n*-1\r\n*0\r\n-ERR no\r\n");

    List<RedisValue> items = client.read().items();

    assertThat(items.get(0)).hasToString("OK");
    assertThat(items.get(1).number()).isEqualTo(-7);
    assertThat(items.get(2).bytes()).containsExactly(0xff, '\n');
    assertThat(items.get(3).bytes()).isEmpty();
    assertThat(items.subList(4, 8))
        .containsExactly(
            new RedisValue.Nil(),
            new RedisValue.Nil(),
            new RedisValue.Items(List.of()),
            new RedisValue.Failure("ERR no"));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1 << 16, (1 << 16) + 1, 1 << 17, 5_000_000})
  void valuesOfAnyLengthPassInBothDirections(int length) throws Exception {
    connect("", PATIENT_MILLIS);
    byte[] value = new byte[length];
    new Random(length).nextBytes(value);
    String encoded = "*1\r\n$" + length + "\r\n" + new String(value, ISO_8859_1) + "\r\n";
    var answers = inBackground(() -> client.ask(List.of(List.of(value))));

    assertThat(server.getInputStream().readNBytes(encoded.length()))
        .isEqualTo(encoded.getBytes(ISO_8859_1));
    answer(encoded);

    assertThat(answers.get().getFirst().items().getFirst().bytes()).isEqualTo(value);
  }

  @Test
  void anErrorInABatchLeavesNoAnswerUnread() throws Exception {
    connect("", PATIENT_MILLIS);
    answer("-LOADING wait\r\n:1\r\n:2\r\n");

    assertThatThrownBy(() -> client.ask(List.of(PING, PING)))
        .hasMessageMatching("127.0.0.1:\\d+: LOADING wait")
        .isInstanceOfSatisfying(
            ServerErrorException.class, error -> assertThat(error.isTransient()).isTrue());
    assertThat(client.call("PING").number()).isEqualTo(2);
  }

  @Test
  void aRefusedLoginFailsTheFirstRequest() throws IOException {
    connect("secret", PATIENT_MILLIS);
    answer("-WRONGPASS no\r\n-NOAUTH log in\r\n");

    assertThatThrownBy(() -> client.call("PING")).hasMessageEndingWith(": WRONGPASS no");
  }

  @Test
  void repliesBeforeTheEndAreRead() throws IOException {
    connect("", PATIENT_MILLIS);
    answer(":1\r\n$5\r\nab");
    server.close();

    assertThat(client.read().number()).isEqualTo(1);
    assertThatThrownBy(client::read).hasMessageEndingWith("the connection was closed");
    assertThatThrownBy(client::read).hasMessageEndingWith("the connection was closed");
  }

  @Test
  void otherProtocolsAreRefused() throws IOException {
    connect("", PATIENT_MILLIS);
    answer("HTTP/1.1 400 Bad Request\r\n");

    assertThatThrownBy(client::read).hasMessageContaining("not an answer in Redis's protocol");
  }

  @Test
  void endlessNestingIsRefused() throws IOException {
    connect("", PATIENT_MILLIS);
    answer("*1\r\n".repeat(1000));

    assertThatThrownBy(client::read).hasMessageContaining("unexpected answer");
  }

  @Test
  void sendingEndsWhenTheServerDoesNotRead() throws IOException {
    connect("", 500);
    byte[] megabyte = new byte[1 << 20];

    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 1000; i++) {
                client.send(megabyte);
              }
            })
        .hasMessageEndingWith("no answer within 500 ms");
  }

  @Test
  void closingEndsTheWaitOfAnotherThread() throws IOException {
    connect("", PATIENT_MILLIS);
    client.waitForever();
    FutureTask<RedisValue> reading = inBackground(client::read);

    client.close();

    assertThatThrownBy(reading::get).hasMessageEndingWith("the connection was closed");
  }
}
