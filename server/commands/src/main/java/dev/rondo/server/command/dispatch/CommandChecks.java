package dev.rondo.server.command.dispatch;

import static dev.rondo.server.command.table.CommandFlag.DENYOOM;
import static dev.rondo.server.command.table.CommandFlag.ENDS_TRANSACTION;
import static dev.rondo.server.command.table.CommandFlag.FOR_DOCTOR;
import static dev.rondo.server.command.table.CommandFlag.FOR_SUBSCRIBERS;
import static dev.rondo.server.command.table.CommandFlag.MAY_REPLICATE;
import static dev.rondo.server.command.table.CommandFlag.NO_AUTH;
import static dev.rondo.server.command.table.CommandFlag.NO_MULTI;
import static dev.rondo.server.command.table.CommandFlag.READONLY;
import static dev.rondo.server.command.table.CommandFlag.WRITE;

import dev.rondo.server.acl.AccessLog.Context;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.access.AccessControl;
import dev.rondo.server.command.access.Denial;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandGroup;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.CommandTable;
import dev.rondo.server.session.ClientMemory;
import dev.rondo.server.session.ClientPause;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.TransactionState;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/** Decides whether a command is refused or delayed, in Redis's order of checks. Thread-safe. */
public final class CommandChecks {
  private final AccessControl access;
  private final ClientPause pause;
  private final DataLimit dataLimit;
  private final MinReplicas minReplicas;
  private final ClientMemory memory;
  private final CrossProtocol crossProtocol;

  public CommandChecks(
      AccessControl access,
      ClientPause pause,
      DataLimit dataLimit,
      MinReplicas minReplicas,
      ClientMemory memory,
      InstantSource clock) {
    this.memory = memory;
    this.access = access;
    this.pause = pause;
    this.dataLimit = dataLimit;
    this.minReplicas = minReplicas;
    this.crossProtocol = new CrossProtocol(clock);
  }

  /** Checks without a data limit, a minimum of replicas, or a log of denials. */
  public static CommandChecks withoutLimits(ClientPause pause, InstantSource clock) {
    return new CommandChecks(
        AccessControl.withoutLog(),
        pause,
        DataLimit.NONE,
        MinReplicas.NONE,
        ClientMemory.unlimited(),
        clock);
  }

  /** Checks permissions and logs denials. */
  public AccessControl access() {
    return access;
  }

  /** The state of CLIENT PAUSE. */
  public ClientPause pause() {
    return pause;
  }

  /** The data limit, which also records key accesses for eviction. */
  public DataLimit dataLimit() {
    return dataLimit;
  }

  /** The account of this node's clients, which also covers what other nodes forward. */
  public ClientMemory memory() {
    return memory;
  }

  /** The check of {@code min-replicas-to-write}. */
  public MinReplicas minReplicas() {
    return minReplicas;
  }

  /**
   * Whether commands that add data to a client's database are refused now, with {@link
   * DataLimit#REFUSAL}.
   */
  public boolean refusesData(Session session) {
    return dataLimit.isSet() && dataLimit.refuses(session.database());
  }

  /** Closes the connection if a request is part of an HTTP request, and returns whether it is. */
  boolean closeIfHttp(Session session, Command unknown) {
    boolean isHttp = CrossProtocol.isHttp(unknown.arguments()[0]);
    if (isHttp) {
      crossProtocol.close(session.connection());
    }
    return isHttp;
  }

  /**
   * The error for a command that may not run; null if it may.
   *
   * @param table has the commands that EXEC would run
   */
  @Nullable String refusal(Session session, Command command, CommandTable table) {
    CommandSpec spec = command.spec();
    if (!command.hasArity()) {
      return CommandException.wrongArity(spec.name()).reply();
    }
    if (session.access().mustAuthenticate() && !spec.is(NO_AUTH)) {
      return "NOAUTH Authentication required.";
    }
    if (session.multi().transaction() != null && spec.is(NO_MULTI)) {
      return "ERR Command not allowed inside a transaction";
    }
    Denial denial = AccessControl.denial(session.access().account(), command);
    if (denial != null) {
      access.refused(
          session,
          denial,
          session.multi().transaction() == null ? Context.TOPLEVEL : Context.MULTI);
      return denial.reply();
    }
    if (minReplicas.isSet()
        && table
            .running(session, command)
            .anyMatch(each -> minReplicas.refuses(each, session.database()))) {
      return MinReplicas.REFUSAL;
    }
    if (session.isSubscriber() && !spec.is(FOR_SUBSCRIBERS)) {
      return ("ERR Can't execute '%s': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET"
              + " are allowed in this context")
          .formatted(spec.name());
    }
    if (session.monitor() && (spec.is(WRITE) || spec.is(READONLY) || spec.is(MAY_REPLICATE))) {
      return "ERR Replica can't interact with the keyspace";
    }
    if (session.wantsDebugger() && spec.group() == CommandGroup.SCRIPTING && spec.hasKeys()) {
      return "ERR there is no debugger, and SCRIPT DEBUG has asked for one";
    }
    return null;
  }

  /**
   * Whether a command must wait. A monitor counts as a replica, and replicas are never held back.
   *
   * @param routes whether the command needs the ring, which a starting node may not know yet
   */
  boolean isHeldBack(Session session, Command command, boolean routes) {
    CommandSpec spec = command.spec();
    if (spec.is(NO_AUTH) && pause.awaitsUsers() && session.access().mustAuthenticate()) {
      return true;
    }
    if (pause.awaitsStart() && routes && spec.needsKeyspace()) {
      return true;
    }
    TransactionState transaction = session.multi().transaction();
    return (transaction == null && waitsForRoom(session, command)) || isPaused(session, command);
  }

  /** The error for a command that another node has forwarded; null if it may run. */
  @Nullable String refusalOfForwarded(Session session, Command command) {
    if (!command.hasArity()) {
      return CommandException.wrongArity(command.spec().name()).reply();
    }
    return minReplicas.refuses(command, session.database()) ? MinReplicas.REFUSAL : null;
  }

  /**
   * Whether a forwarded command must wait. CLIENT PAUSE applies only to this node's clients and to
   * the doctor, because other forwarded commands would time out.
   */
  boolean holdsBackForwarded(Session session, Command command) {
    return waitsForRoom(session, command) || (command.is(FOR_DOCTOR) && isPaused(session, command));
  }

  private boolean waitsForRoom(Session session, Command command) {
    return dataLimit.isSet() && command.is(DENYOOM) && dataLimit.holdsBack(session.database());
  }

  private boolean isPaused(Session session, Command command) {
    TransactionState transaction = session.multi().transaction();
    return switch (pause.mode()) {
      case NONE -> false;
      case ALL -> !session.monitor();
      case WRITE ->
          command.mayWrite()
              || (command.is(ENDS_TRANSACTION) && transaction != null && transaction.writes());
    };
  }
}
