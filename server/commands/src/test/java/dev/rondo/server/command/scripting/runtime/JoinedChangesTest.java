package dev.rondo.server.command.scripting.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.cluster.data.keyspace.KeyEventListener;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.vectorclock.ClockPruning;
import dev.rondo.cluster.data.vectorclock.Deletions;
import dev.rondo.cluster.request.scratch.LocalTransaction;
import dev.rondo.cluster.simulation.HeapStores;
import dev.rondo.server.redis.lua.Dialect;
import dev.rondo.storage.Completion;
import dev.rondo.storage.RandomSeed;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.HashFields;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.Scores;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.HybridClock;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A script leaves the same data and notifications as a transaction that makes each change. */
class JoinedChangesTest {
  private static final DataType[] COLLECTIONS = {
    DataType.SET, DataType.HASH, DataType.SORTED_SET, DataType.LIST
  };
  private static final long FAR = 4_000_000_000_000L;

  private final long seed = RandomSeed.get();

  /** A store with the changes that its listener received. */
  private static final class Node implements AutoCloseable {
    final DiskStore store;
    final Replica replica;
    final List<String> events = new ArrayList<>();

    Node(Deletions deletions) {
      InstantSource clock = InstantSource.system();
      store = HeapStores.open(1 << 20, clock, 1);
      replica = new Replica(store, clock, new HybridClock(clock), deletions, ClockPruning.DEFAULT);
      replica.events(
          new KeyEventListener() {
            @Override
            public boolean isListening() {
              return true;
            }

            @Override
            public void happened(Key key, KeyEvent event) {
              events.add(event + " " + key);
            }

            @Override
            public void expired(Key key, Entry ended) {
              events.add("ended " + key);
            }
          });
    }

    @Override
    public void close() {
      store.close();
    }
  }

  private static <T> T await(Consumer<Completion<T>> start) throws Exception {
    CompletableFuture<T> future = new CompletableFuture<>();
    start.accept(
        new Completion<>() {
          @Override
          public void success(T value) {
            future.complete(value);
          }

          @Override
          public void failure(Throwable cause) {
            future.completeExceptionally(cause);
          }
        });
    return future.get(60, TimeUnit.SECONDS);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private static final List<Key> KEYS =
      IntStream.range(0, 4).mapToObj(i -> new Key(0, bytes("k" + i))).toList();

  /** Random changes, the same for the same seed. */
  private static Transaction<Boolean> changes(long seed, int count) {
    return view -> {
      Random random = new Random(seed);
      for (int i = 0; i < count; i++) {
        Key key = KEYS.get(random.nextInt(KEYS.size()));
        Change<Boolean> change = change(random, view.read(key) != null);
        view.update(key, (_, _) -> change);
      }
      return true;
    };
  }

  private static Change<Boolean> change(Random random, boolean exists) {
    DataType type = COLLECTIONS[random.nextInt(20) == 0 ? random.nextInt(COLLECTIONS.length) : 0];
    int kind = random.nextInt(100);
    if (kind < 2) {
      return Change.delete(true);
    }
    if (kind < 4) {
      return Change.putString(
          true, bytes("s" + kind), random.nextBoolean() ? FAR : Entry.NO_EXPIRY);
    }
    if (kind < 8) {
      return exists ? Change.expire(true, kind == 4 ? 1 : FAR + kind) : Change.keep(true);
    }
    ElementEdits edits = new ElementEdits();
    for (int i = random.nextInt(kind < 12 ? 900 : 4); i >= 0; i--) {
      byte[] element = bytes("e" + random.nextInt(1500));
      if (random.nextInt(3) == 0) {
        edits.remove(element);
      } else {
        edits.put(element, value(type, random));
      }
    }
    return kind < 11
        ? Change.putCollection(true, type, edits, random.nextBoolean() ? FAR : Entry.NO_EXPIRY)
        : Change.edit(true, type, edits);
  }

  private static byte[] value(DataType type, Random random) {
    return switch (type) {
      case SORTED_SET -> Scores.encode(random.nextInt(10));
      case HASH -> HashFields.encode(bytes("v" + random.nextInt(10)));
      default -> new byte[0];
    };
  }

  private static String text(@Nullable Entry entry) {
    if (entry == null) {
      return "none";
    }
    StringBuilder text = new StringBuilder(entry.type() + " " + entry.expireAtMillis());
    if (entry.shownElements() instanceof MapElements elements) {
      MapElements all = elements.inMemory();
      for (int i = 0; i < all.size(); i++) {
        text.append(' ').append(new String(all.key(i), StandardCharsets.US_ASCII));
        text.append('=').append(Arrays.toString(all.value(i)));
      }
      return text.toString();
    }
    return text + " " + new String(entry.stringValue(), StandardCharsets.US_ASCII);
  }

  private static List<String> contents(Node node) throws Exception {
    return await(done ->
        node.replica
            .keyspace()
            .transact(
                KEYS,
                Consistency.ONE,
                view -> KEYS.stream().map(key -> text(view.read(key))).toList(),
                done));
  }

  @ParameterizedTest
  @EnumSource(Deletions.class)
  void leaveWhatSingleChangesLeave(Deletions deletions) throws Exception {
    ScriptThreads scriptThreads =
        new ScriptThreads(
            2, () -> new Dialect("7.2.5"), new Random(1), System::nanoTime, () -> 60_000L);
    try (Node one = new Node(deletions);
        Node other = new Node(deletions)) {
      ScriptTransactions scripts =
          new ScriptTransactions(
              scriptThreads, LocalTransaction.of(one.replica), 1 << 20, _ -> true, Runnable::run);
      for (int round = 0; round < 60; round++) {
        long roundSeed = seed + round;
        Transaction<Boolean> work = changes(roundSeed, 1 + new Random(roundSeed).nextInt(60));
        JoinedChangesTest.<Boolean>await(done ->
            scripts.transact(one.replica.keyspace(), List.of(), Consistency.ONE, work, done));
        JoinedChangesTest.<Boolean>await(
            done -> other.replica.keyspace().transact(KEYS, Consistency.ONE, work, done));
        assertThat(contents(one)).as("seed %s", roundSeed).isEqualTo(contents(other));
        assertThat(one.events).as("seed %s", roundSeed).isEqualTo(other.events);
      }
    } finally {
      scriptThreads.close();
    }
  }
}
