package dev.rondo.server.command.dispatch;

import static dev.rondo.server.command.table.CommandFlag.ADMIN;
import static dev.rondo.server.command.table.CommandFlag.SKIP_MONITOR;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.EnclosingTransaction;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.session.Monitors;
import dev.rondo.server.session.Session;
import java.time.InstantSource;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Reports commands to the statistics, to MONITOR clients and to the audit log. Thread-safe. */
public final class CommandReports {
  private final CommandObserver observer;
  private final Monitors monitors;
  private final Audit audit;
  private final LongSupplier nanoClock;

  public CommandReports(
      CommandObserver observer, Monitors monitors, Audit audit, LongSupplier nanoClock) {
    this.observer = observer;
    this.monitors = monitors;
    this.audit = audit;
    this.nanoClock = nanoClock;
  }

  /** Reports to no one. */
  public static CommandReports none(InstantSource clock, LongSupplier nanoClock) {
    return new CommandReports(CommandObserver.NONE, new Monitors(clock), Audit.NONE, nanoClock);
  }

  /** Returns the reports for commands that other nodes have forwarded. */
  CommandReports forOtherNodes() {
    return new CommandReports(observer, monitors, audit.forOtherNodes(), nanoClock);
  }

  /** The observer of every command. */
  public CommandObserver observer() {
    return observer;
  }

  /** The clock that durations are measured with, in nanoseconds. */
  public LongSupplier nanoClock() {
    return nanoClock;
  }

  /** Sends a command to MONITOR clients. A script does that early, to precede its commands. */
  public void show(Invocation call) {
    if (monitors.isEmpty()) {
      return;
    }
    byte[][] shown = call.spec().shown(call.arguments());
    if (call.keyspace() instanceof EnclosingTransaction transaction) {
      monitors.feed(call.session(), shown, transaction::whenItCounts);
    } else {
      monitors.feed(call.session(), shown);
    }
  }

  /**
   * Shows to the monitors a client's command that another node ran. The statistics count it on that
   * node only.
   *
   * @param reply as that node encoded it
   */
  public void ranElsewhere(Command command, Session session, byte[] reply) {
    CommandSpec spec = command.spec();
    byte[][] arguments = command.arguments();
    spec.afterForwarding().ran(arguments, session, reply);
    boolean isError = reply.length > 0 && reply[0] == '-';
    audit.ran(spec, arguments, session, isError ? Bytes.text(reply).substring(1) : null);
    if (!monitors.isEmpty() && !spec.is(ADMIN)) {
      monitors.feed(session, spec.shown(arguments));
    }
  }

  /** Audits a command that succeeds without a reply. */
  public void audit(Invocation call) {
    audit.ran(call.spec(), call.arguments(), call.session(), null);
  }

  /** Audits a command that has failed on its way to another node. */
  public void failedElsewhere(Command command, Session session, String error) {
    audit.ran(command.spec(), command.arguments(), session, error);
  }

  /** Records in the statistics that a command was rejected. */
  public void rejected(@Nullable CommandSpec spec, String error) {
    observer.rejected(spec, error);
  }

  /** Records a finished command in the statistics, and shows it to the monitors. */
  public void completed(Invocation call, long elapsedNanos, @Nullable String error) {
    observer.completed(call, elapsedNanos, error);
    CommandSpec spec = call.spec();
    audit.ran(spec, call.arguments(), call.session(), error);
    if (!monitors.isEmpty() && !spec.is(ADMIN) && !spec.is(SKIP_MONITOR)) {
      show(call);
    }
  }
}
