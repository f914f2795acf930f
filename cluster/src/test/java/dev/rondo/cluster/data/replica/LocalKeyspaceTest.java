package dev.rondo.cluster.data.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.async.DelegatingCompletion;
import dev.rondo.cluster.network.peer.InFlightLimits;
import dev.rondo.cluster.request.coordinator.TestPeers;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Store;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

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
