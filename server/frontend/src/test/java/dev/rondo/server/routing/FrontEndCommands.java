package dev.rondo.server.routing;

import dev.rondo.server.acl.Users;
import dev.rondo.server.command.connection.ConnectionCommands;
import dev.rondo.server.command.consistency.ConsistencyCommands;
import dev.rondo.server.command.durability.LogSync;
import dev.rondo.server.command.keys.KeyCommands;
import dev.rondo.server.command.keys.TestEncodings;
import dev.rondo.server.command.lists.ListCommands;
import dev.rondo.server.command.pubsub.PubSubCommands;
import dev.rondo.server.command.scripting.ScriptingCommands;
import dev.rondo.server.command.scripting.functions.Libraries;
import dev.rondo.server.command.scripting.runtime.ScriptTransactions;
import dev.rondo.server.command.strings.StringCommands;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandGroup;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.KeySpec;
import dev.rondo.server.command.transactions.TransactionCommands;
import dev.rondo.server.metadata.Exchange;
import dev.rondo.server.metadata.MemoryDisk;
import dev.rondo.server.metadata.Metadata;
import dev.rondo.server.session.Sessions;
import dev.rondo.server.session.Subscriptions;
import dev.rondo.server.session.tracking.TrackedKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** The commands of a {@link FrontEnd}. */
final class FrontEndCommands {
  private FrontEndCommands() {}

  static List<CommandSpec> rows(FrontEnds cluster, FrontEnd node) {
    List<CommandSpec> rows = new ArrayList<>(new StringCommands(() -> 512L << 20).rows());
    rows.addAll(new TransactionCommands().rows());
    rows.addAll(new ListCommands().rows());
    rows.addAll(new ConsistencyCommands().rows());
    rows.addAll(
        new PubSubCommands(
                node.subscriptions,
                node.subscribers.broadcast(),
                () -> cluster.countsAllNodes,
                true)
            .rows());
    rows.addAll(
        new ConnectionCommands(
                () -> "7.2.0",
                true,
                FrontEnds.DATABASES,
                new Users(() -> "", () -> false),
                new Sessions(),
                new TrackedKeys(new Sessions(), () -> 0, () -> 0, () -> 0, 0),
                node.monitors,
                new Subscriptions(),
                node.pause,
                (_, _) -> false,
                cluster.clock)
            .rows());
    rows.addAll(
        new KeyCommands(
                FrontEnds.DATABASES,
                TestEncodings.DEFAULTS,
                cluster.clock,
                new Random(1),
                node.replica.store()::idleMillis,
                cluster::after,
                new NoLog(),
                Runnable::run)
            .rows());
    if (cluster.hasScripts) {
      rows.addAll(
          new ScriptingCommands(
                  node.scriptThreads,
                  new ScriptTransactions(
                      node.scriptThreads,
                      node.coordinator.transactions(),
                      4 << 20,
                      _ -> true,
                      Runnable::run),
                  node.scripts,
                  new Libraries(new Metadata(new MemoryDisk(), node.replica::nextHybridTime, 1)),
                  Exchange.ALONE,
                  true,
                  () -> false)
              .rows());
    }
    rows.add(
        CommandSpec.named("fail", 2, CommandGroup.STRING, call -> call.fail(cluster.failure))
            .flags(CommandFlag.WRITE)
            .keys(KeySpec.one("RW", "update")));
    return rows;
  }

  private static final class NoLog implements LogSync {
    @Override
    public boolean isSynced() {
      return true;
    }

    @Override
    public void whenSynced(Runnable task) {
      task.run();
    }
  }
}
