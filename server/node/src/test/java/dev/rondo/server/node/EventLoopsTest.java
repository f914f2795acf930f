package dev.rondo.server.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes with sixteen event loops each, whose connections move while they are in use. */
@Timeout(180)
class EventLoopsTest {
  private static final int LOOPS = 16;
  private static final Pattern LOOP_OF_NAMED = Pattern.compile("name=busy .*io-thread=(\\d+)");

  @TempDir Path directory;

  private final List<LocalNode> nodes = new ArrayList<>();
  private final List<Client> clients = new ArrayList<>();
  private int sent;

  private static final class Client {
    final Socket socket;
    final BufferedReader in;

    Client(LocalNode node) throws IOException {
      socket = new Socket(InetAddress.getLoopbackAddress(), node.port);
      socket.setSoTimeout(60_000);
      socket.setTcpNoDelay(true);
      in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
    }

    void send(String requests) throws IOException {
      socket.getOutputStream().write((requests + "\r\n").getBytes(UTF_8));
    }

    /** Returns the last of some lines. */
    String read(int lines) throws IOException {
      for (int i = 1; i < lines; i++) {
        in.readLine();
      }
      return in.readLine();
    }
  }

  @AfterEach
  void close() throws IOException {
    for (Client client : clients) {
      client.socket.close();
    }
    LocalNode.stopAll(nodes);
  }

  private void startCluster() throws IOException {
    nodes.addAll(List.of(new LocalNode(directory), new LocalNode(directory)));
    for (LocalNode node : nodes) {
      String options =
          ("--io-threads %d --io-threads-busy-percent 0 --cluster-replicas 2"
                  + " --cluster-request-timeout 20000 --seeds %s")
              .formatted(LOOPS, nodes.getFirst().address());
      node.start(options.split(" "));
      LocalNode.await().until(() -> node.send("SET k v").startsWith("+OK"));
    }
  }

  private Client connect(LocalNode node, String first, int replyLines) throws IOException {
    Client client = new Client(node);
    clients.add(client);
    client.send(first);
    client.read(replyLines);
    return client;
  }

  @Test
  void commandsAndMessagesKeepTheirOrderWhileConnectionsGatherAndSpread() throws IOException {
    startCluster();
    Client subscriber = connect(nodes.get(1), "SUBSCRIBE news", 6);
    Client blocked = connect(nodes.get(0), "PING\r\nBLPOP jobs 0", 1);
    List<Client> busy = new ArrayList<>();
    for (int i = 0; i < 2 * LOOPS; i++) {
      busy.add(connect(nodes.get(0), "CLIENT SETNAME busy", 1));
    }
    sendNext(busy);

    workUntil(busy, subscriber, loops -> loops > LOOPS / 2);
    setBusyPercent(100);
    workUntil(busy, subscriber, loops -> loops == 1);
    setBusyPercent(0);
    workUntil(busy, subscriber, loops -> loops == LOOPS);

    nodes.get(1).send("RPUSH jobs last");
    assertThat(blocked.read(5)).isEqualTo("last");
  }

  private void setBusyPercent(int percent) throws IOException {
    for (LocalNode node : nodes) {
      assertThat(node.send("CONFIG SET io-threads-busy-percent " + percent)).startsWith("+OK");
    }
  }

  /** Each client sends its next requests before it reads the replies to the last ones. */
  private void workUntil(List<Client> busy, Client subscriber, LongPredicate loopsInUse)
      throws IOException {
    do {
      for (int round = 0; round < 5; round++) {
        int awaited = sent;
        sendNext(busy);
        for (Client client : busy) {
          assertThat(client.read(1)).isEqualTo(":" + awaited);
          assertThat(client.read(1)).isEqualTo(busy.indexOf(client) == 1 ? ":1" : ":0");
        }
        // the messages of one publisher arrive in order
        assertThat(subscriber.read(7)).isEqualTo("" + awaited);
      }
    } while (!loopsInUse.test(loopsInUse()));
  }

  private void sendNext(List<Client> busy) throws IOException {
    sent++;
    for (int i = 0; i < busy.size(); i++) {
      String channel = i == 1 ? "news" : "unheard";
      busy.get(i).send("INCR counter:%d\r\nPUBLISH %s %d".formatted(i, channel, sent));
    }
  }

  private long loopsInUse() throws IOException {
    return LOOP_OF_NAMED
        .matcher(nodes.getFirst().send("THISNODE CLIENT LIST"))
        .results()
        .map(match -> match.group(1))
        .distinct()
        .count();
  }
}
