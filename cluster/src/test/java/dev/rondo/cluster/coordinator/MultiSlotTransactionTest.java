package dev.rondo.cluster.coordinator;

import static dev.rondo.cluster.coordinator.TestPeers.written;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Completions;
import dev.rondo.cluster.coordinator.TestPeers.Sent;
import dev.rondo.cluster.keyspace.Change;
import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.cluster.keyspace.Update;
import dev.rondo.cluster.transport.Message;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.VectorClock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A RENAME over two slots, by a node that is no replica itself. */
class MultiSlotTransactionTest {
  private static final Key OLD_NAME = TestPeers.key("old");
  private static final Key NEW_NAME = TestPeers.key("new");

  @TempDir Path directory;
  private TestPeers peers;
  private Coordinator coordinator;
  private final List<String> answers = new ArrayList<>();

  @BeforeEach
  void open() {
    peers = new TestPeers(directory, InFlightLimits.DEFAULT);
    coordinator = peers.coordinator(3, 0, InFlightLimits.DEFAULT);
  }

  @AfterEach
  void close() {
    peers.close();
  }

  private void rename() {
    rename("value");
  }

  private void rename(String stored) {
    coordinator.transact(
        List.of(OLD_NAME, NEW_NAME),
        Consistency.QUORUM,
        view -> {
          byte[] value = Objects.requireNonNull(view.read(OLD_NAME)).stringValue();
          view.update(OLD_NAME, (current, now) -> Change.delete(true));
          return view.update(NEW_NAME, (current, now) -> Change.putString("renamed", value));
        },
        new Completion<>() {
          @Override
          public void success(String value) {
            answers.add(value);
          }

          @Override
          public void failure(Throwable cause) {
            answers.add(cause.toString());
          }
        });
    for (Sent read : peers.takeSent()) {
      Key key = ((Message.Read) read.message()).key();
      peers.answerRead(read, key.equals(OLD_NAME) ? written(1, 10, stored) : null);
    }
  }

  private static Set<Key> keysOf(List<Sent> writes) {
    return writes.stream()
        .map(write -> ((Message.Write) write.message()).key())
        .collect(Collectors.toSet());
  }

  @Test
  void oldNameIsDeletedWhenNewNameIsWritten() {
    rename();
    List<Sent> first = peers.takeSent();
    assertThat(keysOf(first)).containsExactly(NEW_NAME);
    assertThat(answers).isEmpty();
    first.forEach(write -> peers.answerWrite(write, Message.Status.OK));
    List<Sent> second = peers.takeSent();
    assertThat(keysOf(second)).containsExactly(OLD_NAME);
    second.forEach(write -> peers.answerWrite(write, Message.Status.OK));
    assertThat(answers).containsExactly("renamed");
  }

  @Test
  void largeValueHasMoreTime() {
    rename("v".repeat(3 << 20));
    peers.pass(2200);
    peers.takeSent().forEach(write -> peers.answerWrite(write, Message.Status.OK));
    peers.takeSent().forEach(write -> peers.answerWrite(write, Message.Status.OK));
    assertThat(answers).containsExactly("renamed");
  }

  @Test
  void oldNameStaysWhenNewNameCannotBeWritten() {
    rename();
    peers.takeSent().forEach(write -> peers.answerWrite(write, Message.Status.FAILED));
    peers.pass(3000);
    assertThat(peers.takeSent()).isEmpty();
    assertThat(answers).hasSize(1);
    assertThat(answers.get(0)).contains("more replicas had to have the write");
  }

  /** Adds a member to a set that no replica has, as SMOVE does; returns the writes. */
  private List<Sent> add(String member) {
    ElementEdits edits =
        new ElementEdits().put(member.getBytes(StandardCharsets.UTF_8), new byte[0]);
    coordinator.transact(
        List.of(OLD_NAME, NEW_NAME),
        Consistency.QUORUM,
        view -> view.update(NEW_NAME, (current, now) -> Change.edit(member, DataType.SET, edits)),
        Completions.<String>of(answers::add, cause -> answers.add(cause.toString())));
    peers.takeSent().forEach(read -> peers.answerRead(read, null));
    return peers.takeSent();
  }

  private static Entry entryOf(List<Sent> writes) {
    return EntryCodec.decodeRowOrOffer(((Message.Write) writes.get(0).message()).row());
  }

  @Test
  void changeWaitsForAnEarlierOneAndReadsAgain() {
    List<Sent> first = add("one");
    assertThat(add("other")).isEmpty();

    first.forEach(write -> peers.answerWrite(write, Message.Status.OK));
    peers.takeSent().forEach(read -> peers.answerRead(read, entryOf(first)));

    Entry second = entryOf(peers.takeSent());
    assertThat(((MapElements) second.elements()).size()).isEqualTo(2);
    assertThat(second.clock().size()).isEqualTo(1);
  }

  @Test
  void changeDoesNotReplaceWritesThatThisNodeCoordinates() {
    assertThat(entryOf(add("one")).clock().counterOf(peers.replica.store().actor())).isZero();
  }

  @Test
  void failedChangeEndsItsTurn() {
    add("one").forEach(write -> peers.answerWrite(write, Message.Status.FAILED));

    assertThat(add("other")).isNotEmpty();
  }

  @Test
  void changeThatWaitedLongHasTimeToWrite() {
    List<Sent> first = add("one");
    assertThat(add("other")).isEmpty();
    peers.pass(1900);
    first.forEach(write -> peers.answerWrite(write, Message.Status.OK));
    peers.takeSent().forEach(read -> peers.answerRead(read, null));
    peers.pass(300);
    peers.takeSent().forEach(write -> peers.answerWrite(write, Message.Status.OK));
    assertThat(answers).containsExactly("one", "other");
  }

  @Test
  void replacementIsConcurrentWithALaterWriteToTheOwnCopy() {
    coordinator.transact(
        List.of(OLD_NAME, NEW_NAME),
        Consistency.QUORUM,
        view ->
            view.update(
                NEW_NAME,
                Update.ofVersion((current, now) -> Change.putString("stored", new byte[1]))),
        Completions.<String>of(answers::add, cause -> answers.add(cause.toString())));
    peers.takeSent().forEach(read -> peers.answerRead(read, null));
    VectorClock replacement = entryOf(peers.takeSent()).clock();

    VectorClock later =
        VectorClock.EMPTY.advance(peers.replica.actors().own(), replacement.latest() + 1);

    assertThat(later.compare(replacement)).isEqualTo(VectorClock.Order.CONCURRENT);
  }

  @Test
  void execOfOneKeyWaitsForAnEarlierChange() {
    List<Sent> first = add("one");
    ElementEdits edits = new ElementEdits().put(new byte[1], new byte[0]);
    coordinator.transact(
        List.of(NEW_NAME),
        Consistency.QUORUM,
        Transaction.isolated(
            1,
            null,
            view ->
                view.update(NEW_NAME, (current, now) -> Change.edit("exec", DataType.SET, edits))),
        Completions.<String>of(answers::add, cause -> answers.add(cause.toString())));
    peers.takeSent().forEach(read -> peers.answerRead(read, null));
    assertThat(peers.takeSent()).isEmpty();

    first.forEach(write -> peers.answerWrite(write, Message.Status.OK));
    peers.takeSent().forEach(read -> peers.answerRead(read, entryOf(first)));

    assertThat(((MapElements) entryOf(peers.takeSent()).elements()).size()).isEqualTo(2);
  }
}
