package dev.rondo.server.routing;

import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.server.command.dispatch.DataLimit;
import dev.rondo.server.routing.peer.Arrival;
import dev.rondo.server.routing.peer.ForwardRequest;
import dev.rondo.server.routing.peer.RequestChecks;
import dev.rondo.server.routing.peer.RequestHandlers;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Store;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Applies the {@link UseReports} of other nodes to the idle times and frequencies of keys. */
record UseService(Store store, DataLimit limit, RequestChecks checks) {
  public void addHandlers(RequestHandlers table) {
    table.on(ForwardRequest.Used.class, this::used);
  }

  private void used(Arrival at, ForwardRequest.Used report, Completion<byte[]> done) {
    Deque<Key> uncached = new ArrayDeque<>();
    for (Key key : report.keys()) {
      checks.checkDatabase(key.database());
      limit.used(key);
      store.setIdleMillis(key, 0);
      if (limit.isSet() && store.idleMillis(key) < 0) {
        uncached.add(key);
      }
    }
    // Only rows in memory have an idle time. Where eviction needs it, they are loaded one at a
    // time.
    new Loop(
            loop -> {
              if (uncached.isEmpty() || checks.clock().millis() > at.deadlineMillis()) {
                done.success(RequestHandlers.NOTHING);
              } else {
                store.read(
                    uncached.remove(),
                    false,
                    Completions.<@Nullable Entry>then(done, _ -> loop.next()));
              }
            })
        .next();
  }
}
