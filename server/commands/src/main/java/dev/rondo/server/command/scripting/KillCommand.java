package dev.rondo.server.command.scripting;

import dev.rondo.server.command.AllNodes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.scripting.runtime.ScriptThreads;
import java.util.ArrayList;
import java.util.List;

/**
 * SCRIPT KILL and FUNCTION KILL. A script runs on the coordinator of its first key, which its
 * client does not know, so all nodes are asked.
 *
 * @param functions whether to kill functions, or else scripts
 */
record KillCommand(ScriptThreads scriptThreads, boolean functions) implements Handler {
  @Override
  public void handle(Invocation call) {
    List<Throwable> refusals = new ArrayList<>();
    try {
      scriptThreads.kill(functions);
    } catch (CommandException refusal) {
      refusals.add(refusal);
    }
    AllNodes.ask(
        call,
        others -> {
          if (refusals.isEmpty() || !others.values().isEmpty()) {
            call.replyOk();
            return;
          }
          refusals.addAll(others.failures().values());
          call.fail(
              refusals.stream()
                  .filter(each -> !isIdle(each))
                  .findFirst()
                  .orElse(refusals.getFirst()));
        });
  }

  private static boolean isIdle(Throwable refusal) {
    return refusal instanceof CommandException error && error.code().equals("NOTBUSY");
  }
}
