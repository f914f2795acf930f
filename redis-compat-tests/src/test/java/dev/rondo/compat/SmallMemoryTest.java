package dev.rondo.compat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RedisUnderTest;
import dev.rondo.compat.support.Reply;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.storage.Effort;
import dev.rondo.storage.RandomSeed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * A node with little memory and clients that want much: another client is served all the time, and
 * the process never holds more than {@code node-memory} allows it.
 */
@EnabledOnOs(OS.LINUX)
class SmallMemoryTest {

  private static final long NODE_BYTES = 512L << 20;
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private static RedisUnderTest server;

  private final List<SocketChannel> channels = new ArrayList<>();
  private Bystander bystander;

  @BeforeAll
  static void start() {
    RondoProcess.requirePackaged();
    server = RondoProcess.startWithMemory("512mb", "--maxclients", "20000");
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      server.close();
    }
  }

  @BeforeEach
  void reset() {
    Awaitility.await()
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(200))
        .until(() -> connectedClients() == 1);
    try (RawClient client = RawClient.connect(server.address(), LIMIT)) {
      client.call("CONFIG", "SET", "client-output-buffer-limit", "normal 0 0 0");
      client.call("FLUSHALL");
    }
    if (Effort.IS_FULL) {
      server.restart(); // each test has a peak of its own
    }
    bystander = new Bystander(server);
  }

  @AfterEach
  void assertServedWithinMemory() throws IOException {
    try (Bystander watching = bystander) {
      watching.assertServed();
      assertThat(server.peakResidentBytes()).as("VmHWM").isLessThan(NODE_BYTES);
    } finally {
      for (SocketChannel channel : channels) {
        channel.close();
      }
    }
  }

  /** A client that costs the test no more than a socket. */
  private SocketChannel open() {
    try {
      SocketChannel channel = SocketChannel.open();
      channels.add(channel);
      channel.setOption(StandardSocketOptions.SO_RCVBUF, 4_096);
      channel.connect(server.address());
      return channel;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sends what the socket takes at once: the rest is of no interest. */
  private static void sendSome(SocketChannel channel, String bytes) {
    try {
      channel.configureBlocking(false);
      var _ = channel.write(ByteBuffer.wrap(bytes.getBytes(ISO_8859_1)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private int connectedClients() {
    try (RawClient client = RawClient.connect(server.address(), LIMIT)) {
      return (int) client.call("CLIENT", "LIST").string().lines().count();
    }
  }

  /** So many clients as there may be open files, up to 10,000. */
  private static int manyClients() throws IOException {
    try (Stream<String> limits = Files.lines(Path.of("/proc/self/limits"))) {
      String line = limits.filter(l -> l.startsWith("Max open files")).findFirst().orElseThrow();
      String hard = line.replaceAll("Max open files +\\S+ +(\\S+).*", "$1");
      return hard.equals("unlimited") ? 10_000 : Math.min(10_000, Integer.parseInt(hard) - 500);
    }
  }

  @Tag("slow")
  @Test
  void tenThousandIdleClients() throws IOException {
    int clients = manyClients();
    for (int i = 0; i < clients; i++) {
      SocketChannel channel = open();
      channel.write(ByteBuffer.wrap("PING\r\n".getBytes(ISO_8859_1)));
      ByteBuffer reply = ByteBuffer.allocate(7);
      while (reply.hasRemaining()) {
        assertThat(channel.read(reply)).as("client %d", i).isPositive();
      }
      assertThat(new String(reply.array(), ISO_8859_1)).isEqualTo("+PONG\r\n");
    }
    bystander.assertServed();
    assertThat(connectedClients()).isGreaterThan(clients);
  }

  @Test
  void clientsThatNeverReadTheirReplies() {
    try (RawClient client = server.connect()) {
      client.call("SET", "big", "x".repeat(10_000));
    }
    for (int i = 0; i < 40; i++) {
      sendSome(open(), "GET big\r\n".repeat(5_000));
    }
    bystander.assertServed();
    bystander.assertServed();
    try (RawClient client = server.connect()) {
      assertThat(client.call("GET", "big").string()).hasSize(10_000);
    }
  }

  @Test
  void clientsThatQueueWithoutEnd() {
    String value = "x".repeat(500_000);
    for (int i = 0; i < 5; i++) {
      try (RawClient client = RawClient.connect(server.address(), LIMIT)) {
        client.call("MULTI");
        String answer = "+QUEUED\r\n";
        for (int queued = 0; answer.equals("+QUEUED\r\n"); queued++) {
          assertThat(queued).isLessThan(1000);
          answer = client.call("SET", "k" + queued, value).encode();
        }
        assertThat(answer).startsWith("-OOM node-memory has no room");
        assertThat(client.call("EXEC").encode()).startsWith("-EXECABORT");
      }
    }
    bystander.assertServed();
  }

  /** Together they send, and ask for, many times what the node has. */
  @Test
  void clientsThatSendEverythingBeforeTheyRead() throws IOException {
    byte[] requests =
        RawClient.encode(List.of("GETSET", "k", "x".repeat(2_000))).repeat(30).getBytes(ISO_8859_1);
    Map<SocketChannel, ByteBuffer> unsent = new HashMap<>();
    for (int i = 0; i < 30; i++) {
      SocketChannel channel = open();
      channel.configureBlocking(false);
      unsent.put(channel, ByteBuffer.wrap(requests));
    }
    for (int round = 0; round < 500; round++) {
      unsent.entrySet().removeIf(each -> !takesMore(each.getKey(), each.getValue()));
    }
    bystander.assertServed();
    bystander.assertServed();
  }

  /** Sends what the socket takes of requests that never end; false when it is closed. */
  private static boolean takesMore(SocketChannel channel, ByteBuffer requests) {
    try {
      var _ = channel.write(requests);
      if (!requests.hasRemaining()) {
        requests.rewind();
      }
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /** More than the heap holds, were it kept for those that do not take it. */
  @Test
  void clientsThatAskForLargeValuesAndNeverReadThem() {
    int values = 100;
    try (RawClient client = RawClient.connect(server.address(), LIMIT)) {
      for (int i = 0; i < values; i++) {
        client.call("SET", "big:" + i, Integer.toString(i % 10).repeat(1_000_000));
      }
      for (int i = 0; i < 3 * values; i++) {
        sendSome(open(), "GET big:" + i % values + "\r\nGET big:" + i % 7 + "\r\n");
      }
      bystander.assertServed();
      bystander.assertServed();
      assertThat(client.call("GET", "big:1").string()).hasSize(1_000_000);
    }
  }

  @Test
  void aMonitorThatNeverReadsIsDisconnectedAtItsLimit() {
    try (RawClient client = RawClient.connect(server.address(), LIMIT)) {
      client.call("CONFIG", "SET", "client-output-buffer-limit", "normal 4mb 0 0");
      SocketChannel monitor = open();
      sendSome(monitor, "CLIENT SETNAME deaf\r\nMONITOR\r\n");
      Awaitility.await()
          .atMost(LIMIT)
          .until(() -> client.call("CLIENT", "LIST").string().contains("flags=O"));
      String value = "v".repeat(100_000);
      Awaitility.await()
          .atMost(LIMIT)
          .pollInterval(Duration.ofMillis(1))
          .until(() -> {
            assertThat(client.call("SET", "k", value)).isEqualTo(Reply.line("+OK"));
            return !client.call("CLIENT", "LIST").string().contains("name=deaf");
          });
      bystander.assertServed();
    }
  }

  /** What does not fit is skipped. */
  @Test
  void requestsOfWhichHalfHasCome() {
    String half = "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$40000\r\n" + "x".repeat(30_000);
    for (int i = 0; i < 3_000; i++) {
      sendSome(open(), half);
    }
    bystander.assertServed();
    bystander.assertServed();
  }

  @Test
  void randomBytesFromManyConnections() throws IOException {
    SplittableRandom random = new SplittableRandom(RandomSeed.get(7));
    for (int i = 0; i < Effort.of(600, 2_000); i++) {
      byte[] bytes = new byte[random.nextInt(1, 10_000)];
      random.nextBytes(bytes);
      String start = i % 3 == 0 ? "" : i % 3 == 1 ? "*4\r\n$5\r\n" : "*1\r\n$100000\r\n";
      sendSome(open(), start + new String(bytes, ISO_8859_1));
      if (channels.size() == 500) {
        for (SocketChannel channel : channels) {
          channel.close();
        }
        channels.clear();
      }
    }
    bystander.assertServed();
  }

  @Tag("slow")
  @Test
  void aMillionKeysThatExpireInTheSameSecond() {
    try (RawClient client = RawClient.connect(server.address(), LIMIT)) {
      Duration life = Duration.ofSeconds(90);
      while (!writesMillionKeysWithin(life, client)) {
        life = life.multipliedBy(2); // the machine is busy
        assertThat(life).isLessThan(Duration.ofMinutes(10));
      }
      Awaitility.await()
          .atMost(life.plus(LIMIT))
          .until(() -> client.call("EXISTS", "session:1").integer() == 0);
      bystander.assertServed();
      Awaitility.await().atMost(LIMIT).until(() -> client.call("DBSIZE").integer() == 1);
    }
  }

  /** All keys expire at the end of this time. */
  private static boolean writesMillionKeysWithin(Duration life, RawClient client) {
    int keys = 1_000_000;
    int pipelined = 1_000;
    String value = "v".repeat(100);
    long end = InstantSource.system().millis() + life.toMillis();
    for (int i = 0; i < keys; i += pipelined) {
      StringBuilder requests = new StringBuilder();
      for (int k = i; k < i + pipelined; k++) {
        requests.append(RawClient.encode(List.of("SET", "session:" + k, value, "PXAT", "" + end)));
      }
      client.sendRaw(requests.toString());
      assertThat(client.readExactly(5 * pipelined))
          .isEqualTo("+OK\r\n".repeat(pipelined).getBytes(ISO_8859_1));
    }
    long size = client.call("DBSIZE").integer();
    if (InstantSource.system().millis() >= end) {
      return false;
    }
    assertThat(size).isEqualTo(keys + 1L);
    return true;
  }
}
