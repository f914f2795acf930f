package dev.rondo.server.command.connection;

import dev.rondo.server.command.AllNodes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.waiting.WaitTimeout;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.server.session.ClientPause;
import dev.rondo.server.session.ClientPause.Mode;
import java.time.InstantSource;

/** CLIENT PAUSE, UNPAUSE and UNBLOCK. */
final class ClientFlow {
  private static final int MAX_ARGUMENTS = 4;

  private final ClientPause pause;
  private final Unblocking unblocking;
  private final InstantSource clock;

  ClientFlow(ClientPause pause, Unblocking unblocking, InstantSource clock) {
    this.pause = pause;
    this.unblocking = unblocking;
    this.clock = clock;
  }

  /** {@code CLIENT PAUSE timeout-milliseconds [WRITE|ALL]}. */
  void pause(Invocation call) {
    checkArgumentCount(call);
    Arguments in = new Arguments(call.arguments(), 3);
    Mode mode = in.take("WRITE") ? Mode.WRITE : Mode.ALL;
    if (in.hasNext() && !in.take("ALL")) {
      throw CommandException.refusal("ERR CLIENT PAUSE mode must be WRITE or ALL");
    }
    pause.pause(mode, untilMillis(call.argument(2)));
    AllNodes.confirm(call);
  }

  private long untilMillis(byte[] timeout) {
    long millis = WaitTimeout.wholeMillis(timeout);
    long nowMillis = clock.millis();
    if (millis > Long.MAX_VALUE - nowMillis) {
      throw CommandException.refusal("ERR timeout is out of range");
    }
    return nowMillis + millis;
  }

  void unpause(Invocation call) {
    pause.unpause();
    AllNodes.confirm(call);
  }

  /** {@code CLIENT UNBLOCK id [TIMEOUT|ERROR]}. */
  void unblock(Invocation call) {
    checkArgumentCount(call);
    Arguments in = new Arguments(call.arguments(), 3);
    boolean withError = in.take("ERROR");
    if (in.hasNext() && !in.take("TIMEOUT")) {
      throw CommandException.refusal("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
    }

    if (unblocking.unblock(Numbers.parseLong(call.argument(2)), withError)) {
      call.reply(out -> out.integer(1));
      return;
    }
    AllNodes.ask(
        call,
        others -> {
          long ended = AllNodes.sum(others);
          call.reply(out -> out.integer(ended));
        });
  }

  private static void checkArgumentCount(Invocation call) {
    if (call.argumentCount() > MAX_ARGUMENTS) {
      throw CommandException.subcommandSyntax("client", call.argument(1));
    }
  }
}
