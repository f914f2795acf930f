package dev.rondo.server.command.access;

import dev.rondo.server.acl.AccessLog;
import dev.rondo.server.acl.AccessLog.Context;
import dev.rondo.server.acl.AccessLog.Refusal;
import dev.rondo.server.acl.Account;
import dev.rondo.server.acl.Selector;
import dev.rondo.server.acl.User;
import dev.rondo.server.audit.AuditLog;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.table.ChannelSpec;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.KeyUse;
import dev.rondo.server.session.Session;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks a call against the user's ACL rules, and records denials in the ACL log and the audit log.
 */
public final class AccessControl {
  private static final byte[] NO_ARGUMENT = {};

  private final AccessLog log;
  private final AuditLog audit;
  private final Function<Session, String> clientInfo;

  /**
   * @param clientInfo formats a client as CLIENT INFO does
   */
  public AccessControl(AccessLog log, AuditLog audit, Function<Session, String> clientInfo) {
    this.log = log;
    this.audit = audit;
    this.clientInfo = clientInfo;
  }

  /** An instance without an ACL log. */
  public static AccessControl withoutLog() {
    return new AccessControl(
        new AccessLog(InstantSource.system(), () -> 0), AuditLog.NONE, _ -> "");
  }

  /** Why a command is denied, or null if it is allowed. It must have passed the arity check. */
  public static @Nullable Denial denial(Account account, Command command) {
    return account.isUnrestricted()
        ? null
        : denial(account.user(), command.spec(), command.arguments());
  }

  /**
   * Why a user may not make a call; null if it may. One selector has to allow the whole call. When
   * none does, the denial is that of the selector that passed the most checks: it names the
   * forbidden key, not the command.
   */
  public static @Nullable Denial denial(User user, CommandSpec spec, byte[][] arguments) {
    List<KeyUse> keys = spec.hasKeys() ? spec.keyUses(arguments) : List.of();
    Found furthest = null;
    for (Selector selector : user.selectors()) {
      Found found = denial(user.name(), selector, spec, arguments, keys);
      if (found == null) {
        return null;
      }
      if (furthest == null || found.isFurtherThan(furthest)) {
        furthest = found;
      }
    }
    return furthest == null ? null : furthest.denial();
  }

  /** A denial, and the position of the argument it is about. */
  private record Found(Denial denial, int position) {
    boolean isFurtherThan(Found other) {
      int byReason = denial.reason().compareTo(other.denial.reason());
      return byReason == 0 ? position > other.position : byReason > 0;
    }
  }

  private static @Nullable Found denial(
      String user, Selector selector, CommandSpec spec, byte[][] arguments, List<KeyUse> keys) {
    if (!spec.is(CommandFlag.NO_AUTH)) {
      int first = spec.isSubcommand() ? 2 : 1;
      byte[] firstArgument = arguments.length > first ? arguments[first] : NO_ARGUMENT;
      if (!selector.commands().allow(spec.name(), spec::accessCategories, firstArgument)) {
        return new Found(Denial.ofCommand(user, spec), 0);
      }
    }
    if (!selector.allowsAllKeys()) {
      for (KeyUse key : keys) {
        if (!allows(selector, arguments[key.position()], key.flags())) {
          return new Found(Denial.ofKey(user, arguments[key.position()]), key.position());
        }
      }
      String option = spec.readsUnnamedKeys(arguments).orElse(null);
      if (option != null && !selector.allowsReadingAllKeys()) {
        return new Found(Denial.ofOption(option, spec), arguments.length);
      }
    }
    ChannelSpec channels = spec.channels();
    if (channels != null && !selector.allowsAllChannels()) {
      List<byte[]> names = channels.names(arguments);
      for (int i = 0; i < names.size(); i++) {
        if (!selector.allowsChannel(names.get(i), channels.arePatterns())) {
          return new Found(Denial.ofChannel(user, names.get(i)), i + 1);
        }
      }
    }
    return null;
  }

  private static boolean allows(Selector selector, byte[] key, List<String> flags) {
    if (selector.allowsKey(key, true, true)) {
      return true;
    }
    boolean reads = false;
    boolean writes = false;
    for (String flag : flags) {
      switch (flag) {
        case "access" -> reads = true;
        case "insert", "delete", "update" -> writes = true;
        default -> {}
      }
    }
    return selector.allowsKey(key, reads, writes);
  }

  /** Records that a call was refused. */
  public void refused(Session session, Denial denial, Context context) {
    if (denial.reason() == AccessLog.Reason.COMMAND) {
      audit.add(
          AuditLog.Kind.DENIED,
          new AuditLog.Event(
              session.access().user(),
              session.connection().remoteAddress(),
              AuditLog.actionOf(denial.object()),
              List.of(),
              "NOPERM"));
    }
    log.add(
        new Refusal(
            denial.reason(),
            context,
            denial.object(),
            session.access().user(),
            clientInfo.apply(session)));
  }

  /**
   * Records that a client could not log in.
   *
   * @param command the command with which it tried
   */
  public void loginRefused(Session session, byte[] command, byte[] user) {
    audit.loginRefused(
        Bytes.text(user),
        session.connection().remoteAddress(),
        AuditLog.actionOf(Bytes.text(command)));
    log.add(
        new Refusal(
            AccessLog.Reason.AUTH,
            session.multi().transaction() == null ? Context.TOPLEVEL : Context.MULTI,
            Bytes.text(command),
            Bytes.text(user),
            clientInfo.apply(session)));
  }

  /**
   * Logs a client in as the user named in its certificate. If that user is missing or disabled, the
   * client stays the default user.
   *
   * @param account that user's account; null if there is none
   */
  public void certified(Session session, String name, @Nullable Account account) {
    if (account != null && account.user().enabled()) {
      session.access().logIn(account);
    } else {
      audit.loginRefused(name, session.connection().remoteAddress(), "CERTIFICATE");
      log.add(
          new Refusal(
              AccessLog.Reason.CERTIFICATE, Context.TOPLEVEL, "", name, clientInfo.apply(session)));
    }
  }
}
