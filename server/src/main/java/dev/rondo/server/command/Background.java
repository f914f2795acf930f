package dev.rondo.server.command;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.replies.Reply;
import java.util.Locale;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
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
    run(call, work, call::reply);
  }

  /**
   * Runs work on the executor, and passes its result to {@code next}, which sends the reply. If the
   * work throws, the error is the reply.
   */
  public void run(Invocation call, Supplier<Reply> work, Consumer<Reply> next) {
    if (!call.mayWait()) {
      throw new CommandException(
          "ERR "
              + call.spec().name().replace('|', ' ').toUpperCase(Locale.ROOT)
              + " takes too long for a transaction");
    }
    executor.execute(() -> {
      Reply reply;
      try {
        reply = work.get();
      } catch (RuntimeException e) {
        call.fail(e);
        return;
      }
      next.accept(reply);
    });
  }
}
