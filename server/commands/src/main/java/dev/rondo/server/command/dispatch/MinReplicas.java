package dev.rondo.server.command.dispatch;

import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * Enforces {@code min-replicas-to-write}.
 *
 * @param wanted how many live replicas a slot needs beside the first; 0 for no check
 * @param live how many replicas of a slot are live
 */
public record MinReplicas(IntSupplier wanted, IntUnaryOperator live) {
  /** The reply to a refused write. */
  public static final String REFUSAL = "NOREPLICAS Not enough good replicas to write.";

  /** No check. */
  public static final MinReplicas NONE = new MinReplicas(() -> 0, _ -> 1);

  boolean isSet() {
    return wanted.getAsInt() > 0;
  }

  /** Whether a command is a write that has too few replicas. */
  public boolean refuses(Command command, int database) {
    return isSet() && command.is(CommandFlag.WRITE) && refuses(command.keys(database));
  }

  /** Whether a write of these keys has too few replicas; one without keys concerns all slots. */
  public boolean refuses(List<Key> keys) {
    int others = wanted.getAsInt();
    if (others == 0) {
      return false;
    }
    IntStream slots =
        keys.isEmpty() ? IntStream.range(0, Slots.COUNT) : keys.stream().mapToInt(Key::slot);
    return slots.anyMatch(slot -> live.applyAsInt(slot) <= others);
  }
}
