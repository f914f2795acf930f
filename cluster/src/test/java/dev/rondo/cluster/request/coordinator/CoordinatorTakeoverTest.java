package dev.rondo.cluster.request.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.network.peer.InFlightLimits;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.ReadMessages;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.request.dispatch.ReplicatedKeyspace;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.store.Store;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The primary of a slot is unreachable, and the next replica coordinates the writes. */
class CoordinatorTakeoverTest {
  private static final InFlightLimits LIMITS = new InFlightLimits(10, 1 << 20, 100, 1 << 20);

  private final List<String> answers = new ArrayList<>();
  private Runnable beforeRead = () -> {};
  private TestPeers peers;
  private ReplicatedKeyspace coordinator;

  @BeforeEach
  void open() {
    peers = new TestPeers(LIMITS, this::watched);
    peers.replicas = List.of(new NodeId(1), TestPeers.SELF, new NodeId(2));
    coordinator = peers.coordinator(3, 0, LIMITS);
  }

  @AfterEach
  void close() {
    peers.close();
  }

  private Store watched(Store real) {
    return TestPeers.proxy(
        Store.class,
        (_, method, arguments) -> {
          if (method.getName().equals("read")) {
            beforeRead.run();
          }
          return method.invoke(real, arguments);
        });
  }

  private void set(String value) {
    coordinator.update(
        TestPeers.key("k"),
        Consistency.QUORUM,
        (_, _) -> {
          byte[] large = Arrays.copyOf(value.getBytes(StandardCharsets.US_ASCII), 20_000);
          return Change.putString(value, large);
        },
        new Completion<>() {
          @Override
          public void success(String answer) {
            answers.add(answer);
          }

          @Override
          public void failure(Throwable cause) {
            answers.add(cause.toString());
          }
        });
  }

  /** Answers the next question, and returns what is sent then. */
  private List<TestPeers.Sent> answer(@Nullable Entry entry) {
    List<TestPeers.Sent> questions = peers.takeSent();
    assertThat(questions).hasSize(1);
    TestPeers.Sent question = questions.getFirst();
    if (question.message() instanceof ReadMessages.ReadChanges changes) {
      byte[] row = entry == null ? null : EntryCodec.encode(StoredRow.of(entry));
      peers.requests.replied(
          question.to(), new ReadMessages.ReadReply(changes.id(), Message.Status.OK, row));
    } else {
      assertThat(((ReadMessages.Read) question.message()).kind())
          .isEqualTo(Message.ReadKind.VERSION);
      peers.answerRead(question, entry);
    }
    return peers.takeSent();
  }

  private void answerWrites(List<TestPeers.Sent> writes) {
    assertThat(writes).hasSize(2).allMatch(sent -> sent.message() instanceof WriteMessages.Batch);
    writes.forEach(write -> peers.answerWrite(write, Message.Status.OK));
  }

  @Test
  void needsNoContentsWhenItHasSeenEverything() {
    set("one");
    answerWrites(answer(null));
    set("two");
    // the other replica has not even received the first write
    answerWrites(answer(null));
    assertThat(answers).containsExactly("one", "two");
  }

  @Test
  void mergesWhatItHasMissed() {
    set("one");
    answerWrites(answer(null));
    set("two");
    List<TestPeers.Sent> writes = answer(TestPeers.written(2, 5, "missed"));
    assertThat(TestPeers.entryOf(writes.getFirst()).version().clock().counterOf(2)).isEqualTo(5);
    answerWrites(writes);
  }

  @Test
  void largeEntryIsNotWrittenAfterAComparisonWithTwoOfFiveReplicas() {
    set("one");
    answerWrites(answer(null));
    peers.replicas =
        LongStream.of(1, TestPeers.SELF.actor(), 2, 3, 4).mapToObj(NodeId::new).toList();
    // a majority is live when the write begins
    beforeRead = () -> peers.suspected = Set.of(new NodeId(2), new NodeId(3), new NodeId(4));

    set("two");

    assertThat(peers.sent).noneMatch(sent -> sent.message() instanceof ReadMessages.ReadChanges);
    peers.pass(3000);
    assertThat(answers).hasSize(2).doesNotContain("two");
  }
}
