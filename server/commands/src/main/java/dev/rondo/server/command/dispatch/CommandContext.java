package dev.rondo.server.command.dispatch;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandTable;
import dev.rondo.server.config.consistency.ConsistencyChoice;
import dev.rondo.server.config.consistency.ConsistencyPolicy;
import dev.rondo.server.session.Session;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * What a running command may ask of the dispatcher that started it. Commands such as EXEC, EVAL and
 * COMMAND use it to run or describe other commands.
 */
public interface CommandContext {
  /** All commands. */
  CommandTable table();

  /** The keyspace for commands outside EXEC. */
  Keyspace keyspace();

  CommandChecks checks();

  CommandReports reports();

  FanOut fanOut();

  /** The policy for requests that specify no consistency. */
  ConsistencyPolicy consistencyPolicy();

  /**
   * The slots that a scan or count on the direct port covers; null for all. The set belongs to the
   * caller.
   */
  @Nullable BitSet coveredSlots(Command command, Session session);

  /**
   * Checks a request, and runs or queues it.
   *
   * @param asked the consistency that the request specifies
   */
  RequestOutcome dispatch(
      Session session, Command command, ConsistencyChoice asked, ReplyTarget target);

  /**
   * Runs a checked command on the given keyspace; EXEC passes its transaction's keyspace. An
   * exception from the handler becomes the error reply.
   */
  void run(
      Command command,
      Session session,
      Keyspace onKeyspace,
      Consistency consistency,
      ReplyTarget target);

  /** Replies with the error for a failure to a command that passed the checks but cannot run. */
  void refuse(Command command, Throwable cause, ReplyTarget target);
}
