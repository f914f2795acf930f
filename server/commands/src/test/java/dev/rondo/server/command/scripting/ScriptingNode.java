package dev.rondo.server.command.scripting;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.request.scratch.LocalTransaction;
import dev.rondo.cluster.request.scratch.OpenTransaction;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandHarness;
import dev.rondo.server.command.pubsub.PubSubCommands;
import dev.rondo.server.command.scripting.functions.Libraries;
import dev.rondo.server.command.scripting.runtime.ScriptCache;
import dev.rondo.server.command.scripting.runtime.ScriptThreads;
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
import dev.rondo.server.redis.lua.Dialect;
import dev.rondo.server.session.Subscriptions;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A node with scripts, MULTI, strings and PUBLISH, and little memory for scripts. {@code FAIL kind}
 * fails as a command on that key can: {@code large}, {@code scan} or {@code wait}.
 */
final class ScriptingNode implements AutoCloseable {
  private static final long INTERPRETER_BYTES = 4 << 20;

  /** The published messages. */
  final List<String> messages = new CopyOnWriteArrayList<>();

  /** The levels of each transaction that a script has opened. */
  final List<Consistency> opened = new CopyOnWriteArrayList<>();

  final CommandHarness harness;

  /** Whether other clients have filled the memory that transactions share. */
  volatile boolean isMemoryFull;

  private final ScriptThreads threads =
      new ScriptThreads(1, () -> new Dialect("7.2.5"), new Random(1), () -> 0, () -> 60_000L);

  ScriptingNode() {
    ScriptTransactions transactions =
        new ScriptTransactions(
            threads,
            this::open,
            INTERPRETER_BYTES,
            bytes -> bytes <= 0 || !isMemoryFull,
            Runnable::run);
    List<CommandSpec> rows = new ArrayList<>(new StringCommands(() -> 512L << 20).rows());
    rows.addAll(new TransactionCommands().rows());
    rows.addAll(
        new PubSubCommands(
                new Subscriptions(),
                (_, _, message, receivers) -> {
                  messages.add(Bytes.text(message));
                  receivers.accept(0);
                },
                () -> false,
                false)
            .rows());
    rows.addAll(
        new ScriptingCommands(
                threads,
                transactions,
                new ScriptCache(() -> {}),
                new Libraries(new Metadata(new MemoryDisk(), new AtomicLong()::incrementAndGet, 1)),
                Exchange.ALONE,
                true,
                () -> false)
            .rows());
    rows.add(
        CommandSpec.named("fail", 2, CommandGroup.GENERIC, call -> call.fail(failure(call.text(1))))
            .flags(CommandFlag.READONLY)
            .keys(KeySpec.one("RO", "access")));
    harness = CommandHarness.open(rows);
  }

  private static RuntimeException failure(String kind) {
    return switch (kind) {
      case "large" -> StoreException.tooLarge("too large");
      case "scan" -> ClusterException.unavailable("no replica");
      default -> CommandException.limit("TIMEOUT waited too long");
    };
  }

  private OpenTransaction open(
      Keyspace keyspace,
      List<Key> keys,
      Consistency consistency,
      Transaction<?> work,
      OpenTransaction.Host host) {
    opened.add(consistency);
    return LocalTransaction.of(harness.replica()).open(keyspace, keys, consistency, work, host);
  }

  String eval(String script) {
    return harness.run("eval", script, "0");
  }

  /** The reply to EXEC. */
  String exec(String... lines) {
    harness.run("multi");
    for (String line : lines) {
      harness.runLine(line);
    }
    return harness.run("exec");
  }

  @Override
  public void close() {
    threads.close();
    harness.close();
  }
}
