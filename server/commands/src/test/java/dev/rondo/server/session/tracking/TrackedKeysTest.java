package dev.rondo.server.session.tracking;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.resp.RespVersion;
import dev.rondo.server.acl.Account;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.routing.RecordingConnection;
import dev.rondo.server.session.OwnChange;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.Sessions;
import dev.rondo.server.session.TrackingOptions;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.StringParts;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.HybridClock;
import dev.rondo.storage.version.RowVersion;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

final class TrackedKeysTest {
  private static final TrackingOptions PLAIN =
      new TrackingOptions(0, false, false, false, false, List.of());

  private final Sessions sessions = new Sessions();
  private int maxKeys;
  private final TrackedKeys tracked = new TrackedKeys(sessions, () -> maxKeys, () -> 0, () -> 0, 0);

  /** A client with what it was pushed, in RESP2's form: {@code *2 invalidate *1 k}. */
  private final class Client {
    final List<String> pushed = new ArrayList<>();
    final Session session =
        new Session(sessions.nextId(), new RecordingConnection(pushed), 0, Account.unrestricted());

    Client() {
      sessions.add(session);
      session.respVersion(RespVersion.RESP3);
    }

    Client tracking(TrackingOptions options) {
      tracked.enable(session, options, () -> {});
      return this;
    }

    void reads(String... keys) {
      session.caching().reading(Arrays.stream(keys).map(Bytes::of).toList());
    }

    List<String> told() {
      List<String> told =
          pushed.stream()
              .map(text -> text.contains("$-1") ? "all" : text.lines().toList().get(5))
              .toList();
      pushed.clear();
      return told;
    }
  }

  private static Key key(String name) {
    return new Key(3, Bytes.of(name));
  }

  @Test
  void eachReaderGetsOneInvalidation() {
    Client one = new Client().tracking(PLAIN);
    Client other = new Client().tracking(PLAIN);
    one.reads("k", "l");
    other.reads("k");
    assertThat(tracked.keys()).isEqualTo(2);
    assertThat(tracked.items()).isEqualTo(3);
    tracked.changed(key("k"), 0);
    tracked.changed(key("k"), 0);
    tracked.changed(key("none"), 0);
    assertThat(one.told()).containsExactly("k");
    assertThat(other.told()).containsExactly("k");
    one.reads("k");
    tracked.changed(key("k"), one.session.id());
    assertThat(one.told()).containsExactly("k");
    assertThat(tracked.items()).isEqualTo(1);
  }

  @Test
  void inAClusterAnInvalidationEndsTheTracking() {
    TrackedKeys inCluster =
        new TrackedKeys(sessions, () -> 0, () -> HybridClock.ofMillis(1000) + 7, () -> 0, 100);
    Client client = new Client();
    inCluster.enable(client.session, PLAIN, () -> {});
    client.reads("k", "reported");
    for (int i = 0; i < 100; i++) {
      inCluster.changed(key("k"), 0, writtenAt(1000 + i));
      inCluster.changed(key("reported"), 0);
    }
    assertThat(client.told()).containsExactly("k", "reported");
    assertThat(inCluster.items()).isZero();
  }

  @Test
  void lateChangeKeepsTheReadersTracked() {
    TrackedKeys inCluster =
        new TrackedKeys(sessions, () -> 0, () -> HybridClock.ofMillis(1000), () -> 0, 100);
    Client client = new Client();
    inCluster.enable(client.session, PLAIN, () -> {});
    client.reads("k");
    inCluster.changed(key("k"), 0, writtenAt(999));
    inCluster.changed(key("k"), 0, writtenAt(1001));
    inCluster.changed(key("k"), 0, writtenAt(1002));
    assertThat(client.told()).containsExactly("k", "k");
    assertThat(inCluster.items()).isZero();
  }

  private static Entry writtenAt(long millis) {
    return new Entry(
        DataType.STRING,
        RowVersion.EMPTY.advance(1, HybridClock.ofMillis(millis)),
        Entry.NO_EXPIRY,
        0,
        MapElements.of(StringParts.of(new byte[0], 1, new byte[] {1}), new Dot(1, 1, 1)));
  }

  @Test
  void noLoopLeavesOutOwnChanges() {
    Client client =
        new Client().tracking(new TrackingOptions(0, false, false, false, true, List.of()));
    client.reads("a", "b");
    tracked.changed(key("a"), client.session.id());
    tracked.changed(key("b"), client.session.id() + 1);
    assertThat(client.told()).containsExactly("b");
  }

  @Test
  void broadcastInvalidatesByPrefix() {
    Client client =
        new Client().tracking(new TrackingOptions(0, true, false, false, false, List.of("a:")));
    tracked.changed(key("a:1"), 0);
    tracked.changed(key("b:1"), 0);
    tracked.changed(key("a:1"), 0);
    assertThat(client.told()).containsExactly("a:1", "a:1");
    assertThat(tracked.prefixes()).isEqualTo(1);
  }

  @Test
  void flushInvalidatesEverything() {
    Client client = new Client().tracking(PLAIN);
    client.reads("k");
    tracked.flushed();
    tracked.changed(key("k"), 0);
    assertThat(client.told()).containsExactly("all");
    assertThat(tracked.keys()).isZero();
    assertThat(tracked.items()).isZero();
  }

  @Test
  void missedChangesInvalidateEverything() {
    Client client = new Client().tracking(PLAIN);
    Client broadcast =
        new Client().tracking(new TrackingOptions(0, true, false, false, false, List.of("")));
    for (int i = 0; i < 2_500; i++) {
      client.reads("k" + i);
    }
    tracked.forgetAll();
    assertThat(client.pushed).hasSize(3);
    assertThat(client.pushed.get(0)).startsWith("*2\r\n$10\r\ninvalidate\r\n*1000\r\n");
    assertThat(client.pushed.get(2)).startsWith("*2\r\n$10\r\ninvalidate\r\n*500\r\n");
    assertThat(broadcast.told()).containsExactly("all");
    assertThat(tracked.keys()).isZero();
    assertThat(tracked.items()).isZero();
  }

  @Test
  void theTableHasABound() {
    maxKeys = 10;
    Client client = new Client().tracking(PLAIN);
    for (int i = 0; i < 25; i++) {
      client.reads("k" + i);
    }
    assertThat(tracked.keys()).isEqualTo(10);
    assertThat(tracked.items()).isEqualTo(10);
    assertThat(client.told()).hasSize(15);
  }

  @Test
  void aLowerBoundIsHeldAtOnce() {
    Client client = new Client().tracking(PLAIN);
    for (int i = 0; i < 25; i++) {
      client.reads("k" + i);
    }
    maxKeys = 10;
    tracked.makeRoom();
    assertThat(tracked.keys()).isEqualTo(10);
    assertThat(client.told()).hasSize(15);
  }

  @Test
  void whenTheLastClientGoesNothingIsKept() {
    Client client = new Client().tracking(PLAIN);
    client.reads("k");
    assertThat(tracked.isListening()).isTrue();
    tracked.disable(client.session);
    assertThat(tracked.isListening()).isFalse();
    assertThat(tracked.keys()).isZero();
    assertThat(client.session.caching().tracking()).isNull();
    tracked.changed(key("k"), 0);
    assertThat(client.told()).isEmpty();
  }

  /** A read is remembered before it runs, so each later change causes an invalidation. */
  @Test
  void noChangeIsMissedWhileOthersRead() throws InterruptedException {
    int rounds = 2_000;
    Client client = new Client().tracking(PLAIN);
    CountDownLatch begun = new CountDownLatch(1);
    Thread others =
        new Thread(() -> {
          Client noisy = new Client().tracking(PLAIN);
          begun.countDown();
          for (int i = 0; i < rounds; i++) {
            noisy.reads("k" + i % 10);
            tracked.changed(key("k" + i % 10), 0);
          }
        });
    others.start();
    begun.await();
    for (int i = 0; i < rounds; i++) {
      client.reads("own" + i);
      tracked.changed(key("own" + i), 0);
    }
    others.join();
    assertThat(client.told()).hasSize(rounds);
  }

  @Test
  void noLoopRecognisesForwardedWriteBeforeAndAfterItsReply() {
    TrackedKeys inCluster = new TrackedKeys(sessions, () -> 0, () -> 0, () -> 0, 100);
    Client client = new Client();
    inCluster.enable(
        client.session, new TrackingOptions(0, false, false, false, true, List.of()), () -> {});
    List<Key> keys = List.of(key("k"));
    List<OwnChange> own = List.of(new OwnChange(key("k").inDatabase(0), 7));
    client.reads("k");

    var early = client.session.caching().writingElsewhere(keys);
    inCluster.changed(key("k"), 0);
    early.accept(own);
    client.session.caching().writingElsewhere(keys).accept(own);
    inCluster.changed(key("k"), 0);
    assertThat(client.told()).isEmpty();

    var withoutEffect = client.session.caching().writingElsewhere(keys);
    inCluster.changed(key("k"), 0);
    withoutEffect.accept(List.of());
    assertThat(client.told()).containsExactly("k");

    var besideAnother = client.session.caching().writingElsewhere(keys);
    inCluster.changed(key("k"), 0);
    besideAnother.accept(own);
    inCluster.changed(key("k"), 0);
    assertThat(client.told()).containsExactly("k");
  }
}
