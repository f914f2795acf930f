package dev.rondo.server.edge.net;

import static dev.rondo.server.edge.net.NetFixture.bulk;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.command.Invocation;
import dev.rondo.storage.Effort;
import dev.rondo.storage.RandomSeed;
import dev.rondo.storage.store.Store.Commit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Every request gets its reply, or the connection is closed; and all memory is released. Clients
 * send random pipelines, pause, half-close and leave, while replies and commits are delayed and
 * memory comes and goes. {@code -Drondo.seed=42} replays a seed.
 */
final class ConnectionProgressTest {
  private static final long UNLIMITED = 1L << 40;
  private static final int MAX_REQUESTS = 60;
  private static final String PUSH = "+pushed\r\n";

  @Test
  void everyRequestGetsAReplyOrAClosedConnection() {
    long firstSeed = RandomSeed.get(0);
    LongStream seeds = LongStream.range(firstSeed, firstSeed + Effort.of(200, 3000));
    seeds.forEach(seed -> {
      try (Scenario scenario = new Scenario(seed)) {
        scenario.run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + " failed: " + e.getMessage(), e);
      }
    });
  }

  /** One node and its clients. */
  private static final class Scenario implements AutoCloseable {
    private final SplittableRandom random;
    private final long maxNetworkBytes;
    private final long maxWaitingBytes;
    private final NetFixture net;
    private final List<Peer> peers = new ArrayList<>();

    // What clients outside the scenario hold.
    private long foreignNetworkBytes;
    private long foreignWaitingBytes;

    Scenario(long seed) {
      random = new SplittableRandom(seed);
      maxNetworkBytes = random.nextBoolean() ? UNLIMITED : random.nextInt(20_000, 600_000);
      maxWaitingBytes = random.nextBoolean() ? UNLIMITED : random.nextInt(50_000, 2_000_000);
      net = new NetFixture(maxNetworkBytes, maxWaitingBytes);
      for (int i = random.nextInt(1, 5); i > 0; i--) {
        peers.add(new Peer(net, random.split()));
      }
    }

    void run() {
      for (int i = random.nextInt(2 << random.nextInt(9)); i > 0; i--) {
        randomStep();
      }
      holdForeignMemory(random.nextInt(7), random.nextInt(5, 9));
      int lastRoundWithForeignMemory = random.nextBoolean() ? random.nextInt(80) : -1;
      for (int round = 0; round < 2000 && !peers.stream().allMatch(Peer::isDone); round++) {
        fairRound();
        if (round == lastRoundWithForeignMemory) {
          holdForeignMemory(0, 0);
        }
      }
      boolean mayEvict = maxNetworkBytes < UNLIMITED || maxWaitingBytes < UNLIMITED;
      peers.forEach(peer -> peer.check(mayEvict));

      peers.forEach(peer -> peer.client.leave());
      fairRound();
      // a connection outlives its client until the received requests have run
      for (int round = 0; round < MAX_REQUESTS && !net.sessions.all().isEmpty(); round++) {
        fairRound();
      }
      holdForeignMemory(0, 0);
      assertThat(net.memory.heldBytes()).as("network memory").isZero();
      assertThat(net.clientMemory.heldBytes()).as("waiting memory").isZero();
      assertThat(net.sessions.all()).isEmpty();
    }

    private void randomStep() {
      Peer peer = peers.get(random.nextInt(peers.size()));
      switch (random.nextInt(12)) {
        case 0, 1, 2 -> peer.send();
        case 3, 4 -> peer.read(random.nextInt(100_000));
        case 5 -> peer.socket.runPendingTasks();
        case 6 -> answerOne();
        case 7, 8 -> {
          net.store.outcome = random.nextInt(4) == 0 ? Commit.PENDING : Commit.DONE;
          net.endIteration();
        }
        case 9 -> decideCommits();
        case 10 -> peer.client.connection.push(out -> out.simple("pushed"));
        default -> rareStep(peer);
      }
    }

    private void rareStep(Peer peer) {
      switch (random.nextInt(12)) {
        case 0 -> peer.leave();
        case 1, 2, 3 -> peer.passTime(random.nextInt(700));
        case 4, 5, 6 -> holdForeignMemory(0, 0);
        default -> holdForeignMemory(random.nextInt(7), random.nextInt(11));
      }
    }

    /** The arguments are eighths of each limit. Without a limit, memory is scarce but not full. */
    private void holdForeignMemory(int network, int waiting) {
      long networkBytes = maxNetworkBytes / 8 * network;
      long waitingBytes = maxWaitingBytes == UNLIMITED ? 0 : maxWaitingBytes / 8 * waiting;
      net.memory.changed(networkBytes - foreignNetworkBytes);
      net.clientMemory.changed(waitingBytes - foreignWaitingBytes);
      foreignNetworkBytes = networkBytes;
      foreignWaitingBytes = waitingBytes;
    }

    private void answerOne() {
      if (!net.unanswered.isEmpty()) {
        Invocation call =
            random.nextBoolean() ? net.unanswered.removeFirst() : net.unanswered.removeLast();
        NetFixture.answer(call);
      }
    }

    private void decideCommits() {
      while (!net.store.pending.isEmpty()) {
        net.decideOldest(null);
      }
    }

    /** Everyone who can make progress does. */
    private void fairRound() {
      net.store.outcome = Commit.DONE;
      decideCommits();
      while (!net.unanswered.isEmpty()) {
        answerOne();
      }
      net.endIteration();
      for (Peer peer : peers) {
        peer.send();
        peer.read(Integer.MAX_VALUE);
        peer.passTime(50);
      }
    }

    @Override
    public void close() {
      net.close();
    }
  }

  /** A client with a random pipeline. */
  private static final class Peer {
    private final SplittableRandom random;
    private final SlowSocket socket;
    private final NetFixture.Client client;
    private final StringBuilder requests = new StringBuilder();
    private final StringBuilder replies = new StringBuilder();

    /** The end of each reply that an OOM error may replace, by its start. */
    private final Map<Integer, Integer> replyEnds = new HashMap<>();

    /** As a client with blocking writes does. */
    private final boolean sendsAllFirst;

    private final boolean halfCloses;
    private final int maxPacketBytes;
    private boolean expectsClose;
    private boolean hasLeft;
    private int sent;

    Peer(NetFixture net, SplittableRandom random) {
      this.random = random;
      socket = new SlowSocket(4096 << (2 * random.nextInt(5)));
      client = net.connect(socket);
      sendsAllFirst = random.nextBoolean();
      maxPacketBytes = 4096 << random.nextInt(5);
      halfCloses = random.nextInt(3) == 0;
      for (int i = random.nextInt(1, MAX_REQUESTS); i > 0; i--) {
        int start = replies.length();
        addRequest();
        if (net.clientMemory.maxBytes() < UNLIMITED) {
          replyEnds.put(start, replies.length());
        }
      }
      switch (random.nextInt(8)) {
        case 0 -> addLastRequest("BYE\r\n", "+OK\r\n");
        case 1 -> addLastRequest("*1\r\n$-1\r\n", "-ERR Protocol error: invalid bulk length\r\n");
        default -> expectsClose = halfCloses;
      }
    }

    private void addRequest() {
      int bytes = random.nextInt(1, 2 << random.nextInt(17));
      if (random.nextInt(3) == 0) {
        requests.append("BIG " + bytes + "\r\n");
        replies.append(bulk("\0".repeat(bytes)));
      } else {
        String name = List.of("NOW", "FAST", "LATER", "SCRIPT").get(random.nextInt(4));
        String text = bulk(String.valueOf(random.nextInt(3)).repeat(1 + bytes / 4));
        requests.append("*2\r\n").append(bulk(name)).append(text);
        replies.append(text);
      }
    }

    /** Adds a request that ends the connection, and more that the client sends regardless. */
    private void addLastRequest(String request, String reply) {
      requests.append(request).append("NOW ignored\r\n".repeat(random.nextInt(10_000)));
      replies.append(reply);
      expectsClose = true;
    }

    void send() {
      if (sent == requests.length() || !socket.isOpen() || !socket.config().isAutoRead()) {
        return;
      }
      int end = Math.min(requests.length(), sent + random.nextInt(1, maxPacketBytes));
      client.sendRaw(requests.substring(sent, end));
      sent = end;
      if (sent == requests.length() && halfCloses && socket.isOpen()) {
        client.endOutput();
      }
    }

    void read(int bytes) {
      if (!sendsAllFirst || sent == requests.length()) {
        socket.clientReads(bytes);
      }
    }

    void passTime(int millis) {
      socket.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
      socket.runPendingTasks();
    }

    void leave() {
      hasLeft = true;
      client.leave();
    }

    /** What has arrived, with the expected reply in the place of each error for lack of memory. */
    private String received() {
      StringBuilder text =
          new StringBuilder(socket.taken().toString().replace(PUSH, "").replace("-BUSY ", "-OOM "));
      for (int at = text.indexOf("-OOM ");
          replyEnds.containsKey(at);
          at = text.indexOf("-OOM ", at)) {
        int end = text.indexOf("\n", at) + 1;
        if (end == 0) {
          return text.substring(0, at);
        }
        text.replace(at, end, replies.substring(at, replyEnds.get(at)));
      }
      return text.toString();
    }

    boolean isDone() {
      return !socket.isOpen() || (!expectsClose && received().length() >= replies.length());
    }

    void check(boolean mayEvict) {
      String received = received();
      assertThat(isDone())
          .as(
              "hangs after sending %d of %d bytes, and receiving %d of %d",
              sent, requests.length(), received.length(), replies.length())
          .isTrue();
      boolean mayBeCut = !socket.isOpen() && (hasLeft || mayEvict);
      int compared = mayBeCut ? Math.max(0, received.length() - PUSH.length()) : replies.length();
      assertThat(received.regionMatches(0, replies.toString(), 0, compared))
          .as("the replies are those of the requests, in order")
          .isTrue();
    }
  }
}
