package dev.rondo.server.edge.net;

import static dev.rondo.server.edge.net.NetFixture.bulk;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.session.ClientMemory;
import dev.rondo.storage.Effort;
import dev.rondo.storage.key.Slots;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The bounds on the requests and replies of a connection. */
final class FlowControlTest {
  /** Asks for so much that no further request may run until it is sent. */
  private static final String TOO_MUCH = "BIG " + FlowControl.MAX_UNSENT_BYTES;

  private NetFixture net = new NetFixture();

  @AfterEach
  void close() {
    net.close();
  }

  /** Requests of different slots, which start without waiting for each other. */
  private String[] overlapping(int count, String padding) {
    net.pipelineOrder = PipelineOrder.Mode.SLOT;
    Set<Integer> slots = new HashSet<>();
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> "{" + i + "}")
        .filter(tag -> slots.add(Slots.of(tag.getBytes(UTF_8))))
        .limit(count)
        .map(tag -> "LATER " + tag + padding)
        .toArray(String[]::new);
  }

  @Test
  void aClientWithTooManyPendingRequestsIsNotReadFrom() {
    NetFixture.Client client = net.connect();
    client.send(overlapping(FlowControl.MAX_PENDING + 1, ""));
    assertThat(net.unanswered).hasSize(FlowControl.MAX_PENDING);
    assertThat(client.channel.config().isAutoRead()).isFalse();
    net.answerNext();
    client.channel.runPendingTasks();
    assertThat(net.unanswered).hasSize(FlowControl.MAX_PENDING);
    net.answerNext();
    assertThat(client.channel.config().isAutoRead()).isTrue();
  }

  @Test
  void bulkLoadsWaitInTheirSocketsAndOtherClientsGoOn() {
    int keyBytes = 20_000;
    String[] load = overlapping(300, "x".repeat(keyBytes));
    NetFixture.Client first = net.connect();
    first.send(load);
    int admitted = net.unanswered.size();
    assertThat((long) (admitted - OpenRequests.FREE_REQUESTS) * keyBytes)
        .isBetween(OpenRequests.BYTES_PER_LOOP / 2, OpenRequests.BYTES_PER_LOOP);
    assertThat(first.channel.config().isAutoRead()).isFalse();

    NetFixture.Client second = net.connect();
    second.send(load);
    assertThat(net.unanswered).hasSizeGreaterThanOrEqualTo(admitted + OpenRequests.FREE_REQUESTS);
    assertThat((net.unanswered.size() - 2L * OpenRequests.FREE_REQUESTS) * keyBytes)
        .isLessThan(OpenRequests.BYTES_PER_LOOP);

    first.connection.closeNow();
    first.channel.runPendingTasks();
    NetFixture.answer(net.unanswered.removeLast());
    assertThat(net.unanswered)
        .as("the first one's room is free")
        .hasSizeGreaterThan(2 * admitted - 10);
  }

  /** It may be one that takes no reply before it has sent everything. */
  @Test
  void aClientWithTooManyUnsentBytesIsReadFromButItsRequestsWait() {
    NetFixture.Client client = net.connect();
    client.send(TOO_MUCH, "NOW after");
    client.send("NOW " + "x".repeat(50_000));
    client.send("NOW last");
    assertThat(client.channel.config().isAutoRead()).isTrue();
    assertThat(client.connection.queryBufferBytes()).isGreaterThan(50_000);
    assertThat(net.clientMemory.heldBytes()).isGreaterThan(50_000);
    net.endIteration();
    assertThat(client.received()).hasSizeGreaterThan((int) FlowControl.MAX_UNSENT_BYTES);
    net.endIteration();
    assertThat(client.received())
        .isEqualTo(bulk("after") + bulk("x".repeat(50_000)) + bulk("last"));
    assertThat(client.connection.queryBufferBytes()).isZero();
    assertThat(net.clientMemory.heldBytes()).isZero();
    assertThat(net.memory.heldBytes()).isZero();
  }

  private void pass(NetFixture.Client client, long seconds) {
    client.channel.advanceTimeBy(seconds, TimeUnit.SECONDS);
    for (int part = 0; part < 5; part++) {
      client.channel.runPendingTasks();
      net.endIteration();
    }
  }

  /** Such a reply keeps an old version of its value on the disk. */
  @Test
  void replyInPartsEndsOnlyIfItsClientStopsReading() {
    SlowSocket socket = new SlowSocket(4096);
    NetFixture.Client client = net.connect(socket);
    client.send("LONG -1");
    pass(client, 0);

    for (int i = 0; i < 3; i++) {
      IntStream.range(0, 20).forEach(_ -> socket.clientReads(4096));
      pass(client, FlowControl.MAX_STREAM_PAUSE_SECONDS);
      assertThat(client.isOpen()).isTrue();
    }
    pass(client, FlowControl.MAX_STREAM_PAUSE_SECONDS); // the socket's buffer fills up
    pass(client, FlowControl.MAX_STREAM_PAUSE_SECONDS);
    assertThat(client.isOpen()).isFalse();
  }

  @Test
  void replyInPartsWaitsWhileOthersFillTheMemory() {
    net.close();
    net = new NetFixture(Long.MAX_VALUE, 4 << 20);
    SlowSocket socket = new SlowSocket(4096);
    NetFixture.Client client = net.connect(socket);
    client.send("LONG -1");
    pass(client, 0);

    assertThat(net.sessions.memory().holdRead(5 << 20)).isTrue();
    for (int i = 0; i < 100; i++) {
      socket.clientReads(4096);
      pass(client, 0);
    }
    assertThat(client.isOpen()).isTrue();
    long sentBytes = net.sessions.all().iterator().next().activity().outputBytes();

    assertThat(net.sessions.memory().holdRead(-(5 << 20))).isTrue();
    pass(client, 1);
    assertThat(net.sessions.all().iterator().next().activity().outputBytes())
        .isGreaterThan(sentBytes);
  }

  @Test
  void failureInTheMiddleOfAReplyClosesTheConnection() {
    NetFixture.Client client = net.connect();
    client.send("LONG 0");
    pass(client, 0);
    assertThat(client.received()).isEqualTo("-ERR unreadable\r\n");

    client.send("LONG 1", "NOW after");
    pass(client, 0);
    assertThat(client.received()).startsWith("*200\r\n").doesNotContain("unreadable", "after");
    assertThat(client.isOpen()).isFalse();
  }

  /** None of the pieces ends with a request. */
  @Test
  void aLongStreamOfRequestsTakesLittleMemory() {
    NetFixture.Client client = net.connect();
    String line = "NOW " + "x".repeat(1000) + "\r\n";
    client.sendRaw(line.substring(0, 500));
    for (int i = 0; i < Effort.of(200, 2000); i++) {
      client.sendRaw(line.substring(500) + line.repeat(9) + line.substring(0, 500));
      net.endIteration();
      client.received();
      assertThat(net.memory.heldBytes()).isLessThan(100_000);
    }
  }

  /** Each time replies leave a few requests run; what is behind them must not move. */
  @Test
  void waitingBytesStayOnHeap() {
    NetFixture.Client client = net.connect();
    String much = "BIG " + (FlowControl.MAX_UNSENT_BYTES - 1000);
    client.send(TOO_MUCH, "NOW first");
    for (int i = 0; i < Effort.of(25, 50); i++) {
      client.send(much, "NOW " + "x".repeat(20_000));
      if (i % 3 == 0) {
        net.endIteration();
      }
      client.received();
      assertThat(net.memory.heldBytes()).isLessThan(300_000);
    }
    while (client.connection.queryBufferBytes() > 0) {
      net.endIteration();
      client.received();
    }
    assertThat(client.isOpen()).isTrue();
  }

  /** In a cluster, and for rows on disk, the replies pile up after reading has stopped. */
  @Test
  void readingContinuesWhenLateRepliesWaitForTheClient() {
    NetFixture.Client client = net.connect();
    client.send("LATER a", "ADMIN a");
    assertThat(client.channel.config().isAutoRead()).isFalse();

    net.unanswered.remove().reply(out -> out.bulk(new byte[(int) FlowControl.MAX_UNSENT_BYTES]));

    assertThat(net.unanswered).isEmpty();
    assertThat(client.channel.config().isAutoRead()).isTrue();
  }

  @Test
  void requestsThatWaitForOthersAreLeftInTheSocket() {
    NetFixture.Client client = net.connect();
    client.send("LATER a", "ADMIN a");
    assertThat(client.channel.config().isAutoRead()).isFalse();
    net.answerNext();
    client.channel.runPendingTasks();
    net.answerNext();
    client.channel.runPendingTasks();
    net.endIteration();
    assertThat(client.received()).isEqualTo(bulk("a") + bulk("a"));
    assertThat(client.channel.config().isAutoRead()).isTrue();
  }

  @Test
  void withoutMemoryForWaitingRequestsAClientIsNotReadFromAndDisconnectedWhenItIsStuck() {
    net.close();
    net = new NetFixture(Long.MAX_VALUE, FlowControl.MAX_UNSENT_BYTES);
    NetFixture.Client client = net.connect();
    client.channel.freezeTime();
    client.send(TOO_MUCH, "NOW after");
    assertThat(client.channel.config().isAutoRead()).isFalse();
    for (int i = 1; i <= FlowControl.MAX_CHECKS; i++) {
      assertThat(client.isOpen()).isTrue();
      client.channel.advanceTimeBy(FlowControl.CHECK_MILLIS, TimeUnit.MILLISECONDS);
      client.channel.runScheduledPendingTasks();
    }
    assertThat(client.isOpen()).isFalse();
    assertThat(net.clientMemory.heldBytes()).isZero();
  }

  /** Eviction spares small clients, so it would wait for as long as others hold the memory. */
  @Test
  void smallClientThatIsStuckIsDisconnectedWhenEvictionFreesNothing() {
    net.close();
    net = new NetFixture(1 << 20, 1 << 20);
    net.memory.changed(1 << 19);
    net.clientMemory.changed(950_000);
    NetFixture.Client client = net.connect(new SlowSocket(4096));
    client.send("BIG 20000", "BIG 20000", "BIG 20000");
    net.endIteration();
    net.endIteration();
    for (int i = 0; i <= 2 * FlowControl.MAX_CHECKS; i++) {
      assertThat(client.isOpen()).isTrue();
      client.channel.advanceTimeBy(FlowControl.CHECK_MILLIS, TimeUnit.MILLISECONDS);
      client.channel.runScheduledPendingTasks();
    }
    assertThat(client.isOpen()).isFalse();
  }

  @Test
  void clientContinuesWhenMemoryIsFree() {
    net.close();
    net = new NetFixture(Long.MAX_VALUE, FlowControl.MAX_UNSENT_BYTES);
    NetFixture.Client client = net.connect();
    client.channel.freezeTime();
    client.send(TOO_MUCH, "NOW after");
    client.channel.advanceTimeBy(FlowControl.CHECK_MILLIS, TimeUnit.MILLISECONDS);
    client.channel.runScheduledPendingTasks();
    assertThat(client.channel.config().isAutoRead()).isFalse();
    net.endIteration();
    assertThat(client.received()).hasSizeGreaterThan((int) FlowControl.MAX_UNSENT_BYTES);
    assertThat(client.channel.config().isAutoRead()).isTrue();
    net.endIteration();
    assertThat(client.received()).isEqualTo(bulk("after"));
  }

  @Test
  void whenTooMuchWaitsTheClientWithMostIsDisconnected() {
    net.close();
    net = new NetFixture(Long.MAX_VALUE, 4 << 20);
    NetFixture.Client greedy = net.connect();
    NetFixture.Client modest = net.connect();
    greedy.send("BIG 4000000");
    modest.send("BIG 200000");
    AtomicInteger evicted = new AtomicInteger();
    ClientEviction.makeRoom(net.sessions, evicted::incrementAndGet);
    assertThat(evicted).hasValue(1);
    assertThat(greedy.isOpen()).isFalse();
    assertThat(modest.isOpen()).isTrue();
    net.endIteration();
    assertThat(modest.received()).hasSizeGreaterThan(200_000);
  }

  @Test
  void noClientIsDisconnectedForWorkThatEndsByItself() {
    net.close();
    net = new NetFixture(Long.MAX_VALUE, 4 << 20);
    NetFixture.Client reader = net.connect();
    reader.send("BIG 200000");
    assertThat(net.sessions.memory().holdRead(4 << 20)).isTrue();

    ClientEviction.makeRoom(net.sessions, () -> {});

    assertThat(reader.isOpen()).isTrue();
    assertThat(net.sessions.memory().holdRead(-(4 << 20))).isTrue();
  }

  @Test
  void aValueThatManyClientsWaitForCountsOnce() {
    byte[] value = new byte[1 << 20];
    ClientMemory memory = new ClientMemory(2 << 20, Integer.MAX_VALUE);
    for (int i = 0; i < 10; i++) {
      memory.requireRoom();
      memory.begin(value);
    }
    assertThat(memory.heldBytes()).isEqualTo(1 << 20);
    for (int i = 0; i < 10; i++) {
      assertThat(memory.heldBytes()).isEqualTo(1 << 20);
      memory.end(value);
    }
    assertThat(memory.heldBytes()).isZero();
  }

  @Test
  void earlyRepliesCountAsUnsent() {
    net.pipelineOrder = PipelineOrder.Mode.SLOT;
    NetFixture.Client client = net.connect();
    client.send("LATER a", "FAST " + "b".repeat(50_000));
    assertThat(client.connection.outputBufferBytes()).isGreaterThan(50_000);
  }

  @Test
  void whileMemoryIsScarceAFewUnsentBytesAreEnough() {
    net.close();
    net = new NetFixture(60_000, Long.MAX_VALUE);
    NetFixture.Client greedy = net.connect();
    greedy.send("BIG 30000", "BIG 30000", "BIG 30000");
    assertThat(greedy.connection.queryBufferBytes()).isPositive();
    assertThat(net.memory.isScarce()).isTrue();
    NetFixture.Client modest = net.connect();
    modest.send("NOW a", "NOW b");
    net.endIteration();
    assertThat(modest.received()).isEqualTo(bulk("a") + bulk("b"));
    for (int i = 0; i < 3; i++) {
      net.endIteration();
    }
    assertThat(greedy.received()).hasSize(3 * ("$30000\r\n".length() + 30_000 + 2));
    assertThat(net.memory.heldBytes()).isZero();
    assertThat(greedy.connection.queryBufferBytes()).isZero();
  }

  @Test
  void aLongRequestInPiecesIsDisconnectedWhenOthersHoldEverything() {
    net.close();
    net = new NetFixture(20_000, Long.MAX_VALUE);
    String half = "*2\r\n$3\r\nNOW\r\n$20000\r\n" + "x".repeat(10_000);
    NetFixture.Client first = net.connect();
    NetFixture.Client second = net.connect();
    NetFixture.Client third = net.connect();
    first.send(half);
    second.send(half);
    assertThat(first.isOpen()).isTrue();
    assertThat(second.isOpen()).isTrue();
    third.send(half);
    assertThat(third.isOpen()).isFalse();
    first.leave();
    second.leave();
    assertThat(net.memory.heldBytes()).isZero();
  }

  @Test
  void bytesOfRefusedClientAreDropped() {
    NetFixture.Client client = net.connect();
    client.send("*1", "$-1" + "x".repeat(10_000));
    assertThat(client.connection.queryBufferBytes()).isZero();
    net.endIteration();
    assertThat(client.received()).isEqualTo("-ERR Protocol error: invalid bulk length\r\n");
    assertThat(client.isOpen()).isFalse();
    assertThat(net.memory.heldBytes()).isZero();
  }

  @Test
  void scriptsOfLongPipelineWaitInTheSocket() {
    NetFixture.Client client = net.connect();
    client.send(IntStream.range(0, 500).mapToObj(i -> "SCRIPT k" + i).toArray(String[]::new));
    for (int i = 0; i < 500; i++) {
      assertThat(net.unanswered).hasSizeBetween(1, FlowControl.MAX_PENDING_BEFORE_SCRIPT);
      net.answerNext();
      net.endIteration();
    }
    assertThat(client.received())
        .isEqualTo(String.join("", IntStream.range(0, 500).mapToObj(i -> bulk("k" + i)).toList()));
  }
}
