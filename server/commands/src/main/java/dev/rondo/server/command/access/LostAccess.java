package dev.rondo.server.command.access;

import dev.rondo.server.acl.Account;
import dev.rondo.server.acl.Selector;
import dev.rondo.server.acl.Users;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.CommandTable;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.Sessions;
import dev.rondo.server.session.SubscriptionKind;
import java.util.List;
import java.util.Set;

/**
 * Closes the connections of clients whose user was deleted, or has lost the permission for a
 * subscribed channel or a running MONITOR.
 */
public final class LostAccess implements Users.Listener {
  private static final byte[][] MONITOR = {Bytes.of("monitor")};

  /** The commands with which a client can take away its own access. */
  private static final Set<String> CHANGING_USERS =
      Set.of("acl|deluser", "acl|setuser", "acl|load", "exec");

  private final Sessions sessions;
  private final CommandTable table;

  public LostAccess(Sessions sessions, CommandTable table) {
    this.sessions = sessions;
    this.table = table.withOwnNames();
  }

  @Override
  public void changed(Account account) {
    if (account.isUnrestricted()) {
      return;
    }
    for (Session session : sessions.all()) {
      boolean receives = session.monitor() || session.subscriptions().any();
      if (session.access().account() == account && receives) {
        session.connection().execute(() -> closeIfForbidden(session));
      }
    }
  }

  /** Runs on the client's event loop, which owns its subscriptions. */
  private void closeIfForbidden(Session session) {
    boolean mayGoOn =
        (!session.monitor() || mayMonitor(session.access().account()))
            && mayListen(session, SubscriptionKind.CHANNEL)
            && mayListen(session, SubscriptionKind.SHARD_CHANNEL)
            && mayListen(session, SubscriptionKind.PATTERN);
    if (!mayGoOn) {
      close(session);
    }
  }

  private boolean mayMonitor(Account account) {
    CommandSpec monitor = table.resolve(MONITOR);
    return monitor == null || AccessControl.denial(account, new Command(monitor, MONITOR)) == null;
  }

  private static boolean mayListen(Session session, SubscriptionKind kind) {
    List<Selector> selectors = session.access().account().user().selectors();
    return session.subscriptions().names(kind).stream()
        .allMatch(name ->
            selectors.stream()
                .anyMatch(selector ->
                    selector.allowsChannel(Bytes.of(name), kind == SubscriptionKind.PATTERN)));
  }

  @Override
  public void deleted(Account account) {
    for (Session session : sessions.all()) {
      if (session.access().account() == account) {
        close(session);
      }
    }
  }

  /** The client that has made the change gets the reply to it first. */
  private static void close(Session session) {
    if (CHANGING_USERS.contains(session.activity().lastCommand())) {
      session.connection().closeAfterReplies();
    } else {
      session.connection().closeNow();
    }
  }
}
