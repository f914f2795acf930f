package dev.rondo.server.command;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.replies.Reply;
import java.util.Locale;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Runs slow or disk-bound work on another thread, then replies. The client's later commands wait
 * for it; other clients do not.
 *
 * @param executor runs the work; the caller must bound it
 */
public record Background(Executor executor) {
  /**
   * Runs work and replies with OK, or with the error it threw.
   *
   * @throws CommandException inside EXEC, where a reply cannot be deferred
   */
  public void answerOk(Invocation call, Runnable work) {
    answer(
        call,
        () -> {
          work.run();
          return ReplyWriter::ok;
        });
  }

  /**
   * Runs work and replies with its result, or with the error it threw.
   *
   * @throws CommandException inside EXEC, where a reply cannot be deferred
   */
  public void answer(Invocation call, Supplier<Reply> work) {
    start(call, () -> call.reply(work.get()));
  }

  /** Runs work that replies by itself on the executor. If it throws, the error is the reply. */
  public void start(Invocation call, Runnable work) {
    if (!call.mayWait()) {
      throw CommandException.refusal(
          "ERR "
              + call.spec().name().replace('|', ' ').toUpperCase(Locale.ROOT)
              + " takes too long for a transaction");
    }
    executor.execute(() -> {
      try {
        work.run();
      } catch (RuntimeException e) {
        call.fail(e);
      }
    });
  }
}
