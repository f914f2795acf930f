package dev.rondo.server.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.vectorclock.ClockPruning;
import dev.rondo.cluster.data.vectorclock.Deletions;
import dev.rondo.cluster.simulation.HeapStores;
import dev.rondo.server.acl.Account;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandHarness.SettableClock;
import dev.rondo.server.command.dispatch.Audit;
import dev.rondo.server.command.dispatch.CommandChecks;
import dev.rondo.server.command.dispatch.CommandReports;
import dev.rondo.server.command.dispatch.Dispatcher;
import dev.rondo.server.command.lists.ListCommands;
import dev.rondo.server.command.table.CommandTable;
import dev.rondo.server.command.transactions.TransactionCommands;
import dev.rondo.server.config.consistency.ConsistencyPolicy;
import dev.rondo.server.session.AbsentConnection;
import dev.rondo.server.session.ClientPause;
import dev.rondo.server.session.Monitors;
import dev.rondo.server.session.Session;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.HybridClock;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Commands that start on an event loop, and again on a thread because a page is not cached. */
final class PageMissTest {
  private static final int ITEMS = 3000;

  private final SettableClock clock = new SettableClock();
  private final DiskStore store = HeapStores.open(8 << 20, clock, 1);
  private final RecordingObserver observer = new RecordingObserver();
  private final Session client =
      new Session(1, new AbsentConnection("client:1"), 0, Account.unrestricted());
  private final Dispatcher dispatcher =
      Dispatcher.local(
          new CommandTable(
              Stream.of(new ListCommands().rows(), new TransactionCommands().rows())
                  .flatMap(List::stream)
                  .toList()),
          new Replica(store, clock, new HybridClock(clock), Deletions.PURGE, ClockPruning.DEFAULT)
              .keyspace(),
          CommandChecks.withoutLimits(new ClientPause(clock), clock),
          new CommandReports(observer, new Monitors(clock), Audit.NONE, () -> 0),
          () -> ConsistencyPolicy.of(Consistency.ONE));

  private String run(String line) {
    return DirectClient.run(dispatcher, client, line);
  }

  @BeforeEach
  void storeAListInPages() {
    run("RPUSH list" + " x".repeat(ITEMS));
    store.unload(new Key(0, Bytes.of("list")));
    run("LLEN list");
    observer.completed.clear();
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void longReadIsAnsweredOnce() {
    assertThat(run("LRANGE list 0 -1"))
        .isEqualTo("*" + ITEMS + "\r\n" + "$1\r\nx\r\n".repeat(ITEMS));
    assertThat(observer.completed).containsExactly("lrange");
  }

  @Test
  void restartedTransactionAppliesAndReportsEachCommandOnce() {
    List.of("MULTI", "RPUSH list y", "LPOS list y").forEach(this::run);

    assertThat(run("EXEC")).isEqualTo("*2\r\n:%d\r\n:%d\r\n", ITEMS + 1, ITEMS);
    assertThat(observer.completed).containsExactly("multi", "rpush", "lpos", "exec");
  }
}
