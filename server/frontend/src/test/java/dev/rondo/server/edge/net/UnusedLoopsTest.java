package dev.rondo.server.edge.net;

import dev.rondo.storage.Patience;
import dev.rondo.storage.store.Store;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

final class UnusedLoopsTest {
  @Test
  void loopsWithoutClientsNoticeAFailedCommit() {
    Set<Thread> committers = ConcurrentHashMap.newKeySet();
    Store failedOnce =
        (Store)
            Proxy.newProxyInstance(
                Store.class.getClassLoader(),
                new Class<?>[] {Store.class},
                (_, method, _) -> {
                  if (method.getName().equals("failedCommits")) {
                    return 1L;
                  }
                  committers.add(Thread.currentThread());
                  return Store.Commit.DONE;
                });

    try (EventLoops loops = new EventLoops(4, failedOnce, () -> 0, () -> 0.5, System::nanoTime)) {
      Patience.await().until(() -> committers.size() == loops.forRequests().size());
    }
  }
}
