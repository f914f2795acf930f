package dev.rondo.server.keyspace.blocking;

import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.KeyUse;
import dev.rondo.server.command.waiting.Waiting;
import dev.rondo.storage.key.Slots;
import java.util.ArrayList;
import java.util.List;

/** Splits a blocking pop on keys of several slots into a few commands, which are tried in turn. */
final class BlockingParts {
  /**
   * A part has the keys of one slot, and takes a round trip. So the last of these has all further
   * keys, and runs as one transaction.
   */
  private static final int MAX_PARTS = 16;

  private BlockingParts() {}

  /**
   * The parts, in key order. A call is not split if its keys share a slot, if it has keys that it
   * does not wait for, or if it reads streams: that reply has the entries of all keys.
   */
  static List<Command> of(Command command, Waiting waiting) {
    CommandSpec spec = command.spec();
    byte[][] arguments = command.arguments();
    if (!(waiting instanceof Waiting.ForTimeout pop)) {
      return List.of(command);
    }
    List<Integer> all = new ArrayList<>();
    List<List<Integer>> runs = new ArrayList<>();
    int slot = -1;
    for (KeyUse use : spec.keyUses(arguments)) {
      if (!use.flags().contains("access")) {
        return List.of(command);
      }
      int next = Slots.of(arguments[use.position()]);
      if (next != slot && runs.size() < MAX_PARTS) {
        runs.add(new ArrayList<>(1));
        slot = next;
      }
      runs.getLast().add(use.position());
      all.add(use.position());
    }
    return runs.size() <= 1
        ? List.of(command)
        : runs.stream().map(run -> new Command(spec, pop.part(arguments, all, run))).toList();
  }
}
