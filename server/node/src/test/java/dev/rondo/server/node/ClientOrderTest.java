package dev.rondo.server.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** What one client of a single node sees of the commands of another. */
class ClientOrderTest {
  @TempDir Path directory;

  private static final class Client implements AutoCloseable {
    private final Socket socket;
    private final BufferedReader in;

    Client(LocalNode node) throws IOException {
      socket = new Socket(InetAddress.getLoopbackAddress(), node.port);
      socket.setSoTimeout(60_000);
      in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
    }

    /** Sends requests, and returns the lines before one that ends with a text. */
    List<String> ask(String requests, String end) throws IOException {
      socket.getOutputStream().write((requests + "\r\n").getBytes(UTF_8));
      return until(end);
    }

    List<String> until(String end) throws IOException {
      List<String> lines = new ArrayList<>();
      for (String line = in.readLine(); !line.endsWith(end); line = in.readLine()) {
        lines.add(line);
      }
      return lines;
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  @ParameterizedTest(name = "{0} event loops")
  @ValueSource(strings = {"1", "2"})
  void invalidationArrivesBeforeTheWritersReply(String loops) throws IOException {
    try (LocalNode node = new LocalNode(directory).start("--io-threads", loops);
        Client reader = new Client(node);
        Client writer = new Client(node);
        Client second = new Client(node)) {
      reader.ask("HELLO 3\r\nCLIENT TRACKING ON", "+OK");
      List<String> writes =
          List.of(
              "DEL session",
              "MULTI\r\nDEL session\r\nEXEC",
              "EVAL \"return redis.call('del', KEYS[1])\" 1 session");
      for (int i = 0; i < 300; i++) {
        Client next = i % 2 == 0 ? writer : second; // one of them is on another event loop
        next.ask("SET session ada", "+OK");
        reader.ask("GET session", "ada");
        next.ask(writes.get(i % writes.size()), ":1");

        assertThat(reader.in.ready()).as("round %d", i).isTrue();
        reader.until("session");
      }
    }
  }

  @ParameterizedTest(name = "{0}, reset: {1}")
  @CsvSource({"WAIT 1 0, true", "WAIT 1 9999999, false", "WAITAOF 0 1 0, true"})
  void aClientThatLeavesWhileItWaitsForAReplicaIsRemoved(String wait, boolean resets)
      throws IOException {
    try (LocalNode node = new LocalNode(directory).start();
        Client other = new Client(node)) {
      try (Client leaving = new Client(node)) {
        leaving.ask("PING\r\n" + wait, "+PONG");
        leaving.socket.setSoLinger(resets, 0);
      }
      LocalNode.await()
          .until(() -> other.ask("INFO clients\r\nPING", "+PONG").contains("connected_clients:1"));
    }
  }

  /** The replies of a batch of these scripts exceed its limit, so each runs again alone. */
  @Test
  void batchThatRunsAgainRepeatsNoLine() throws IOException {
    Logger logger = (Logger) LoggerFactory.getLogger("dev.rondo.script");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    String script = "redis.log(redis.LOG_WARNING, ARGV[1]) return redis.call('getex', KEYS[1])";
    List<String> names = IntStream.range(0, 30).mapToObj(i -> "batched" + i).toList();
    try (LocalNode node = new LocalNode(directory).start();
        Client monitor = new Client(node)) {
      node.send("SETRANGE k 600000 x");
      monitor.ask("MONITOR", "+OK");
      node.send(names.stream().map(name -> "EVAL \"" + script + "\" 1 k " + name));
      node.send("ECHO end");

      List<String> lines = monitor.until("\"end\"");
      assertThat(lines).filteredOn(line -> line.contains("\"EVAL\"")).hasSameSizeAs(names);
      assertThat(lines).filteredOn(line -> line.contains("\"getex\"")).hasSameSizeAs(names);
    } finally {
      logger.detachAppender(log);
    }
    assertThat(log.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .filteredOn(line -> line.startsWith("batched"))
        .isEqualTo(names);
  }
}
