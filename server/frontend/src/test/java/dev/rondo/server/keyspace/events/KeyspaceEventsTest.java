package dev.rondo.server.keyspace.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.cluster.data.keyspace.KeyEventListener;
import dev.rondo.cluster.data.replica.PutListener;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.simulation.HeapStores;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandHarness;
import dev.rondo.server.command.CommandHarness.SettableClock;
import dev.rondo.server.command.CommonRows;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.bitmaps.BitmapCommands;
import dev.rondo.server.command.geo.GeoCommands;
import dev.rondo.server.command.hashes.HashCommands;
import dev.rondo.server.command.hyperloglog.HyperLogLogCommands;
import dev.rondo.server.command.keys.DatabaseIndex;
import dev.rondo.server.command.lists.ListCommands;
import dev.rondo.server.command.sets.SetCommands;
import dev.rondo.server.command.sort.SortCommands;
import dev.rondo.server.command.sortedsets.SortedSetCommands;
import dev.rondo.server.command.streams.StreamCommands;
import dev.rondo.server.command.table.CommandGroup;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.storage.RandomSeed;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which events each command means, against recordings of Redis 7.0.15 and 8.8.0. */
final class KeyspaceEventsTest {
  private final List<String> heard = new ArrayList<>();
  private CommandHarness harness;

  /** Whether the events of Redis 8 about replaced keys are recorded. */
  private boolean hearsReplacements;

  @BeforeEach
  void open() {
    SettableClock clock = new SettableClock();
    DiskStore store = HeapStores.open(8 << 20, clock, 1);
    store.pauseExpiry(true); // otherwise its timer may remove an expired key before a command does
    harness = CommandHarness.over(store, clock, rows(clock));
    Replica replica = harness.replica();
    replica.events(
        new KeyEventListener() {
          @Override
          public boolean isListening() {
            return true;
          }

          @Override
          public void happened(Key key, KeyEvent event) {
            boolean ofReplacement =
                event.kind() == KeyEvent.Kind.OVERWRITTEN
                    || event.kind() == KeyEvent.Kind.TYPE_CHANGED;
            if (ofReplacement && !hearsReplacements) {
              return;
            }
            int database = key.database();
            heard.add(
                event + " " + Bytes.text(key.bytes()) + (database == 0 ? "" : " " + database));
          }

          @Override
          public void expired(Key key, Entry ended) {
            heard.add("ended " + Bytes.text(key.bytes()));
          }
        });
  }

  private static List<CommandSpec> rows(InstantSource clock) {
    RandomGenerator random = new SplittableRandom(RandomSeed.get());
    List<CommandSpec> rows = new ArrayList<>();
    rows.addAll(new BitmapCommands(() -> 512L << 20).rows());
    rows.addAll(new GeoCommands().rows());
    rows.addAll(new HyperLogLogCommands(() -> 3000).rows());
    rows.addAll(new HashCommands(clock, random).rows());
    rows.addAll(new SetCommands(random).rows());
    rows.addAll(new ListCommands().rows());
    rows.addAll(new StreamCommands(clock).rows());
    rows.addAll(new SortedSetCommands(random).rows());
    rows.addAll(new SortCommands().rows());
    rows.add(CommandSpec.named("select", 2, CommandGroup.CONNECTION, KeyspaceEventsTest::select));
    return CommonRows.with(rows, clock);
  }

  private static void select(Invocation call) {
    call.session().database(DatabaseIndex.parse(call.argument(1), CommandHarness.DATABASES));
    call.replyOk();
  }

  @AfterEach
  void close() {
    harness.close();
  }

  /** The scenes of the recording follow each other on the same keys. */
  @TestFactory
  Stream<DynamicTest> tellsWhatRedisTells() throws IOException {
    return scenes("events.recording");
  }

  @TestFactory
  Stream<DynamicTest> tellsWhatRedis8Tells() throws IOException {
    hearsReplacements = true;
    return scenes("events8.recording");
  }

  @Test
  void restoreTellsOfTheReplacementLast() {
    hearsReplacements = true;
    harness.run("SET", "k", "v");
    String dump = harness.run("DUMP", "k");
    harness.run("SADD", "s", "a");
    heard.clear();
    harness.run(
        "RESTORE", "s", "0", dump.substring(dump.indexOf('\n') + 1, dump.length() - 2), "REPLACE");
    assertThat(heard).containsExactly("new s", "restore s", "overwritten s", "type_changed s");
  }

  private Stream<DynamicTest> scenes(String resource) throws IOException {
    return recording(resource).stream()
        .map(scene ->
            dynamicTest(
                scene.getFirst(),
                () -> assertThat(replay(scene)).containsExactlyElementsOf(scene)));
  }

  private static List<List<String>> recording(String resource) throws IOException {
    List<List<String>> scenes = new ArrayList<>();
    try (InputStream in = KeyspaceEventsTest.class.getResourceAsStream(resource)) {
      assertThat(in).isNotNull();
      String text = new String(in.readAllBytes(), StandardCharsets.US_ASCII);
      for (String line : text.lines().toList()) {
        if (line.startsWith("# ")) {
          scenes.add(new ArrayList<>());
        }
        scenes.getLast().add(line);
      }
    }
    return scenes;
  }

  private List<String> replay(List<String> scene) {
    List<String> replayed = new ArrayList<>();
    for (String line : scene) {
      if (line.startsWith("# ")) {
        replayed.add(line);
      } else if (line.startsWith("> ")) {
        replayed.add(line);
        heard.clear();
        harness.runLine(line.substring(2));
        replayed.addAll(heard);
      }
    }
    return replayed;
  }

  @Test
  void writeToExpiredKeyPublishesExpiryFirst() {
    harness.run("SET", "k", "v", "PX", "10");
    harness.clock().advanceMillis(11);
    heard.clear();
    harness.run("GET", "k");
    harness.run("APPEND", "k", "w");
    assertThat(heard).containsExactly("keymiss k", "ended k", "new k", "append k");
  }

  @ParameterizedTest
  @ValueSource(strings = {"SET k v", "MSET k v other v"})
  void aWriteThatOvertakesAnotherPublishesAfterIt(String first) {
    afterNextPut(() -> harness.runAs(harness.newSession(2), Bytes.of("DEL"), Bytes.of("k")));
    harness.runLine(first);
    assertThat(heard)
        .filteredOn(event -> event.endsWith(" k"))
        .containsExactly("new k", "set k", "del k");
  }

  /** Runs a task when the next write has released its locks, and has yet to publish its events. */
  private void afterNextPut(Runnable task) {
    Replica replica = harness.replica();
    replica.listener(
        new PutListener() {
          @Override
          public boolean isListening() {
            return true;
          }

          @Override
          public void put(Key key, Entry entry) {
            replica.listener(PutListener.NONE);
            task.run();
          }

          @Override
          public void removed(Key key) {}

          @Override
          public void flushed() {}

          @Override
          public void swapped() {}
        });
  }

  @Test
  void aPastExpiryIsNoticedAtOnce() {
    harness.run("SET", "k", "v");
    heard.clear();
    harness.run("SET", "k", "v", "PXAT", "1");
    harness.run("SET", "k", "v", "PXAT", "1");
    assertThat(heard)
        .containsExactly(
            "set k", "expire k", "expired k", "new k", "set k", "expire k", "expired k");
  }

  /** Redis 7.4 has these events; the recording's server has not. */
  @Test
  void expiredFieldsArePublished() {
    harness.run("HSET", "h", "a", "1", "b", "2", "c", "3");
    heard.clear();
    harness.run("HPEXPIRE", "h", "10", "FIELDS", "1", "a");
    harness.run("HPERSIST", "h", "FIELDS", "1", "a");
    harness.run("HPERSIST", "h", "FIELDS", "1", "a");
    harness.run("HPEXPIRE", "h", "10", "FIELDS", "1", "a");
    harness.run("HPEXPIRE", "h", "0", "FIELDS", "1", "b");
    harness.clock().advanceMillis(11);
    harness.run("HDEL", "h", "c");
    assertThat(heard)
        .containsExactly(
            "hexpire h", "hpersist h", "hexpire h", "hdel h", "hexpired h", "hdel h", "del h");
  }

  @Test
  void failedCommandPublishesNothing() {
    harness.run("SET", "k", "v");
    heard.clear();
    assertThat(harness.run("LPUSH", "k", "a")).startsWith("-WRONGTYPE");
    assertThat(harness.run("INCR", "k")).startsWith("-ERR");
    assertThat(harness.run("RENAME", "no", "k")).startsWith("-ERR");
    assertThat(heard).isEmpty();
  }
}
