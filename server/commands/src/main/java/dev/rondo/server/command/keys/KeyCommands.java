package dev.rondo.server.command.keys;

import dev.rondo.server.command.Background;
import dev.rondo.server.command.copy.CopyCommands;
import dev.rondo.server.command.dump.DumpCommands;
import dev.rondo.server.command.durability.LogSync;
import dev.rondo.server.command.durability.Timer;
import dev.rondo.server.command.durability.WaitCommands;
import dev.rondo.server.command.scan.ScanCommands;
import dev.rondo.server.command.table.CommandSpec;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Declares the commands on keys of any type. */
public final class KeyCommands {
  private final List<CommandSpec> rows;

  /**
   * @param databases the number of databases
   * @param encodings the replies of OBJECT ENCODING
   * @param clock for expiries and idle times
   * @param random chooses RANDOMKEY's reply; used on any thread
   * @param history when and how often keys were used
   * @param timer ends WAIT and WAITAOF
   * @param log knows which writes are on the disk, for WAITAOF
   * @param largeValues copies and restores large collections, one at a time
   */
  public KeyCommands(
      int databases,
      Encodings encodings,
      InstantSource clock,
      RandomGenerator random,
      KeyHistory history,
      Timer timer,
      LogSync log,
      Executor largeValues) {
    Background inSteps = new Background(largeValues);
    rows =
        Stream.of(
                new ExistenceCommands().rows(),
                new ExpiryCommands(clock).rows(),
                new CopyCommands(databases, inSteps).rows(),
                new DatabaseCommands(databases).rows(),
                new ScanCommands(random).rows(),
                new DumpCommands(clock, history, inSteps).rows(),
                new ObjectCommands(encodings, clock, history).rows(),
                new WaitCommands(clock, timer, log).rows())
            .flatMap(List::stream)
            .toList();
  }

  /** The declarations of these commands. */
  public List<CommandSpec> rows() {
    return rows;
  }
}
