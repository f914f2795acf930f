package dev.rondo.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.admin.commands.CommandCommands;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandHarness;
import dev.rondo.server.command.bitmaps.BitmapCommands;
import dev.rondo.server.command.durability.LogSync;
import dev.rondo.server.command.geo.GeoCommands;
import dev.rondo.server.command.hashes.HashCommands;
import dev.rondo.server.command.hyperloglog.HyperLogLogCommands;
import dev.rondo.server.command.keys.KeyCommands;
import dev.rondo.server.command.keys.TestEncodings;
import dev.rondo.server.command.lists.ListCommands;
import dev.rondo.server.command.sets.SetCommands;
import dev.rondo.server.command.sort.SortCommands;
import dev.rondo.server.command.sortedsets.SortedSetCommands;
import dev.rondo.server.command.streams.StreamCommands;
import dev.rondo.server.command.strings.StringCommands;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.transactions.TransactionCommands;
import dev.rondo.server.session.Session;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** A store with the commands for data. None of them can reach the network or another file. */
final class DataNode implements AutoCloseable {
  private static final long MAX_STRING_BYTES = 1 << 18;

  private final CommandHarness node;
  private Session client;

  DataNode(Path directory) {
    node = CommandHarness.onDisk(directory, DataNode::rows);
    client = node.session();
  }

  private static List<CommandSpec> rows(InstantSource clock) {
    Random random = new Random(1);
    return Stream.of(
            new StringCommands(() -> MAX_STRING_BYTES).rows(),
            new BitmapCommands(() -> MAX_STRING_BYTES).rows(),
            new GeoCommands().rows(),
            new HyperLogLogCommands(() -> 3000).rows(),
            new HashCommands(clock, random).rows(),
            new SetCommands(random).rows(),
            new ListCommands().rows(),
            new SortedSetCommands(random).rows(),
            new StreamCommands(clock).rows(),
            new SortCommands().rows(),
            new TransactionCommands().rows(),
            new CommandCommands().rows(),
            new KeyCommands(
                    1,
                    TestEncodings.DEFAULTS,
                    clock,
                    random,
                    _ -> 0,
                    (_, task) -> task.run(),
                    new Synced(),
                    Runnable::run)
                .rows())
        .flatMap(List::stream)
        .toList();
  }

  /** Deletes all keys, and forgets an open transaction. */
  void reset() {
    node.flush();
    client = node.newSession(1);
  }

  /** Runs a command. Any reply is right, except one that reports a fault of the node. */
  String run(byte[]... command) {
    String reply = Bytes.text(node.runAs(client, command));
    assertThat(reply)
        .as(() -> Arrays.stream(command).map(Bytes::text).toList().toString())
        .doesNotContain("-ERR internal error", "-MISCONF", "-CORRUPT");
    return reply;
  }

  String run(String line) {
    return run(Arrays.stream(line.split(" ")).map(Bytes::of).toArray(byte[][]::new));
  }

  @Override
  public void close() {
    node.close();
  }

  private static final class Synced implements LogSync {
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
