package dev.rondo.server.command.strings;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Events;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.strings.BoundedStep.Outcome;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.Increment;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * {@code INCREX key [BYINT n | BYFLOAT x] [LBOUND l] [UBOUND u] [SATURATE] [EX s | PX ms | EXAT s |
 * PXAT ms | PERSIST] [ENX]}: a counter with bounds and an expiry. Each option may stand once, in
 * any order.
 */
final class IncrexCommand {
  private final BoundedStep step;
  private boolean saturates;
  private @Nullable Expiry expiry;
  private boolean persists;

  /** ENX: an expiry that the key has stays. */
  private boolean keepsExpiry;

  static void increx(Invocation call) {
    IncrexCommand command = new IncrexCommand(call);
    call.update(call.key(1), command::apply, command::write);
  }

  private IncrexCommand(Invocation call) {
    BoundedStep by = null;
    byte[] lowest = null;
    byte[] highest = null;
    for (Arguments in = new Arguments(call.arguments(), 2); in.hasNext(); ) {
      if (by == null && in.take("BYINT")) {
        by = BoundedStep.OfIntegers.by(in.next());
      } else if (by == null && in.take("BYFLOAT")) {
        by = BoundedStep.OfFloats.by(in.next());
      } else if (lowest == null && in.take("LBOUND")) {
        lowest = in.next();
      } else if (highest == null && in.take("UBOUND")) {
        highest = in.next();
      } else if (!saturates && in.take("SATURATE")) {
        saturates = true;
      } else if (!keepsExpiry && !persists && in.take("ENX")) {
        keepsExpiry = true;
      } else {
        Arguments.require(expiry == null && !persists);
        persists = !keepsExpiry && in.take("PERSIST");
        expiry = persists ? null : Expiry.parse(in, null);
      }
    }
    step = (by == null ? BoundedStep.OfIntegers.ONE : by).between(lowest, highest);
    if (keepsExpiry && expiry == null) {
      throw CommandException.refusal("ERR ENX flag requires an expiration");
    }
  }

  private Change<Outcome> apply(@Nullable Entry current, long nowMillis) {
    long asked = expiry == null ? Entry.NO_EXPIRY : expiry.atMillis(nowMillis, "increx");
    byte[] found = Strings.valueOrNull(current);
    Outcome outcome = step.from(found, saturates);
    if (!outcome.isTaken()) {
      return Change.keep(outcome);
    }
    boolean hasExpiry = current != null && current.hasExpiry();
    if (expiry != null && !(keepsExpiry && hasExpiry)) {
      return expiry.isOver(asked, nowMillis)
          ? Change.delete(outcome)
          : withExpiry(outcome, found, asked).as(List.of(step.event(), Events.EXPIRE));
    }
    return persists && hasExpiry
        ? withExpiry(outcome, found, Entry.NO_EXPIRY).as(List.of(step.event(), Events.PERSIST))
        : Change.increment(outcome, current, found, outcome.value()).as(step.event());
  }

  private static Change<Outcome> withExpiry(
      Outcome outcome, byte @Nullable [] found, long atMillis) {
    return new Change<>(
        outcome, new Change.PutString(outcome.value(), atMillis).with(Increment.of(found)));
  }

  private void write(Outcome outcome, ReplyWriter out) {
    out.array(2);
    step.write(outcome.value(), out);
    step.write(outcome.added(), out);
  }
}
