package dev.rondo.server.command.dispatch;

import dev.rondo.server.audit.AuditLog;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.session.Session;
import dev.rondo.storage.key.Key;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reports administrative commands to the audit log, and the main ones to the cluster's events.
 * Thread-safe.
 */
public final class Audit {
  /** Records nothing. */
  public static final Audit NONE = new Audit(AuditLog.NONE, (_, _) -> {}, (_, _) -> {});

  private static final Set<String> REPORTED =
      Set.of(
          "flushall",
          "flushdb",
          "swapdb",
          "config|set",
          "config|share",
          "config|unshare",
          "acl|setuser",
          "acl|deluser",
          "acl|load",
          "cluster|forget",
          "cluster|leave",
          "cluster|merge",
          "cluster|replace",
          "cluster|serve-alone",
          "cluster|force",
          "cluster|weigh",
          "cluster|admit",
          "cluster|cancel");

  private static final String FORWARDED = "(forwarded)";
  private static final int MAX_BULK_ACTIONS = 1024;

  /** The digests of bulk commands that are recorded already, with the ids of their clients. */
  private final Set<Map.Entry<Long, String>> bulkActions = ConcurrentHashMap.newKeySet();

  private final boolean isForOtherNodes;
  private final AuditLog log;

  private final BiConsumer<String, String> listener;
  private final BiConsumer<String, String> flushListener;

  /**
   * @param listener receives a command without its secrets, and its user, on the thread that ran
   *     it. Both have one character for each byte
   * @param flushListener receives FLUSHALL and FLUSHDB instead, with the client's address
   */
  public Audit(
      AuditLog log, BiConsumer<String, String> listener, BiConsumer<String, String> flushListener) {
    this(log, listener, flushListener, false);
  }

  private Audit(
      AuditLog log,
      BiConsumer<String, String> listener,
      BiConsumer<String, String> flushListener,
      boolean isForOtherNodes) {
    this.isForOtherNodes = isForOtherNodes;
    this.flushListener = flushListener;
    this.listener = listener;
    this.log = log;
  }

  /**
   * Returns the audit for forwarded commands, which records only the commands of scripts. The
   * client's node audits a forwarded command, because it knows the user, but it cannot see what a
   * script does.
   */
  Audit forOtherNodes() {
    return new Audit(log, listener, flushListener, true);
  }

  /** Whether a command may have to be recorded, which happens when its reply is encoded. */
  public static boolean mayRecord(Command command) {
    return AuditedCommands.includes(command.spec(), command.arguments());
  }

  /**
   * Records a finished command, if it is one that is audited.
   *
   * @param error null if it has succeeded
   */
  void ran(CommandSpec spec, byte[][] call, Session session, @Nullable String error) {
    if (!AuditedCommands.includes(spec, call) || (isForOtherNodes && !session.isScript())) {
      return;
    }
    Stream<String> arguments = AuditedCommands.arguments(spec, call, session.database());
    AuditLog.Event event =
        new AuditLog.Event(
            isForOtherNodes ? FORWARDED : session.access().user(),
            session.connection().remoteAddress(),
            AuditLog.actionOf(spec.name()),
            // in a mistyped command, a secret can be anywhere
            (error == null ? arguments : arguments.limit(1)).toList(),
            error == null ? AuditLog.OK : error.split("\\s", 2)[0]);
    if (!AuditedCommands.isBulk(spec) || isFirst(session, event)) {
      log.add(AuditLog.Kind.ACTIONS, event);
    }
    if (error == null && REPORTED.contains(spec.name())) {
      report(spec, event);
    }
  }

  private boolean isFirst(Session session, AuditLog.Event event) {
    if (bulkActions.size() >= MAX_BULK_ACTIONS) {
      bulkActions.clear();
    }
    String digest = Key.digest(Bytes.of(event.toString())); // arguments may be large
    return bulkActions.add(Map.entry(session.id(), digest));
  }

  private void report(CommandSpec spec, AuditLog.Event event) {
    String text =
        Stream.concat(Stream.of(event.action()), event.arguments().stream())
            .collect(Collectors.joining(" "));
    if (spec.name().startsWith("flush")) {
      flushListener.accept(text + " from " + event.address(), event.user());
    } else {
      listener.accept(text, event.user());
    }
  }
}
