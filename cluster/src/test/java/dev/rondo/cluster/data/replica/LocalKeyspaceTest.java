package dev.rondo.cluster.data.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.DelegatingCompletion;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.cluster.network.peer.InFlightLimits;
import dev.rondo.cluster.request.coordinator.TestPeers;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Store;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LocalKeyspaceTest {
  @Test
  void storeSeesThatAReadIsAbandoned() {
    List<Completion<?>> reads = new ArrayList<>();
    try (TestPeers peers =
        new TestPeers(InFlightLimits.DEFAULT, store -> holdingReads(store, reads))) {
      var done =
          new DelegatingCompletion<Entry>(null) {
            @Override
            public boolean isAbandoned() {
              return true;
            }
          };

      peers.replica.keyspace().read(new Key(0, new byte[] {'k'}), true, Consistency.ONE, done);

      assertThat(reads).map(Completion::isAbandoned).containsExactly(true);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void listenerThatBeginsDuringAWriteIsNotified(boolean isTransaction) {
    Key key = new Key(0, new byte[] {'k'});
    List<Key> changed = new CopyOnWriteArrayList<>();
    try (TestPeers peers = new TestPeers(InFlightLimits.DEFAULT, store -> store)) {
      peers.replica.listener(
          new PutListener() {
            // the latest possible start: until then, a read without a lock gets the old value
            @Override
            public boolean isListening() {
              StoredRow row = peers.replica.store().readInMemory(key);
              return row != null && !row.isAbsent();
            }

            @Override
            public void changed(Key written, long origin) {
              changed.add(written);
            }
          });
      Update<Boolean> set = (_, _) -> Change.putString(true, new byte[] {'v'});
      CompletableFuture<Boolean> reply = new CompletableFuture<>();
      Completion<Boolean> done = Completions.of(reply::complete, reply::completeExceptionally);

      if (isTransaction) {
        peers
            .replica
            .keyspace()
            .transact(List.of(key), Consistency.ONE, view -> view.update(key, set), done);
      } else {
        peers.replica.keyspace().update(key, Consistency.ONE, set, done);
      }

      assertThat(reply).succeedsWithin(Duration.ofMinutes(1));
      assertThat(changed).containsExactly(key);
    }
  }

  private static Store holdingReads(Store store, List<Completion<?>> reads) {
    InvocationHandler handler =
        (_, method, arguments) ->
            method.getName().equals("read")
                ? reads.add((Completion<?>) arguments[2])
                : method.invoke(store, arguments);
    return (Store)
        Proxy.newProxyInstance(Store.class.getClassLoader(), new Class<?>[] {Store.class}, handler);
  }
}
