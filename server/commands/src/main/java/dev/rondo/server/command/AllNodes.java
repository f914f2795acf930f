package dev.rondo.server.command;

import dev.rondo.cluster.async.Answers;
import dev.rondo.server.command.dispatch.FanOut;
import dev.rondo.server.command.replies.ErrorReplies;
import dev.rondo.storage.WriteOutcome;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Extends a command with the flag {@code EVERYWHERE} to the other live nodes. Its handler does this
 * node's part, and combines the replies. The other nodes run the same handler, and ask no one.
 */
public final class AllNodes {
  private AllNodes() {}

  /**
   * Whether a call concerns other nodes, too. On the direct port and behind THISNODE it does not.
   */
  public static boolean areConcerned(Invocation call) {
    return !call.command().isForThisNode()
        && !call.session().connection().isDirect()
        && call.mayWait()
        && call.context().fanOut().reaches(call.spec());
  }

  /** Runs the call itself on the other nodes that it concerns, and then continues. */
  public static void ask(Invocation call, Consumer<Answers<String>> next) {
    ask(call, call.spec().withOwnName(call.arguments()), next);
  }

  /**
   * Runs a command on the other nodes that a call concerns, and then continues.
   *
   * @param next replies to the call; what it throws is the reply
   */
  public static void ask(Invocation call, byte[][] command, Consumer<Answers<String>> next) {
    FanOut others = areConcerned(call) ? call.context().fanOut() : FanOut.NONE;
    others.ask(
        call.session(),
        command,
        answers -> {
          try {
            next.accept(answers);
          } catch (RuntimeException e) {
            call.fail(e);
          }
        });
  }

  /** Runs the call on the other nodes that it concerns, and replies OK if all of them did. */
  public static void confirm(Invocation call) {
    ask(
        call,
        answers -> {
          var _ = replies(answers);
          call.replyOk();
        });
  }

  /** The replies of all nodes. Throws the first failure, because a partial result would mislead. */
  public static Collection<String> replies(Answers<String> answers) {
    Optional<Throwable> failure = answers.failures().values().stream().findFirst();
    if (failure.isPresent()) {
      throw new CommandException(
          ErrorReplies.textOf(failure.get()), WriteOutcome.of(failure.get()));
    }
    return answers.values().values();
  }

  /** The sum of the {@link #replies}. */
  public static long sum(Answers<String> answers) {
    return replies(answers).stream().mapToLong(Long::parseLong).sum();
  }
}
