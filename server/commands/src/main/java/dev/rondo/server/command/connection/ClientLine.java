package dev.rondo.server.command.connection;

import dev.rondo.server.session.ClientConnection;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.TrackingOptions;

/**
 * A client as CLIENT LIST and CLIENT INFO show it, in the fields of Redis 8.4 (command page CLIENT
 * LIST). Fields about Redis's own buffers, which do not exist here, are 0.
 */
public final class ClientLine {
  private static final long MILLIS_PER_SECOND = 1000;

  private ClientLine() {}

  /** A client's line without the line break, for the ACL log. */
  public static String of(Session session, long nowMillis) {
    StringBuilder line = new StringBuilder();
    append(session, false, nowMillis, line);
    return line.substring(0, line.length() - 1);
  }

  /**
   * Appends the line, including its line break.
   *
   * @param watchTouched whether a key that the client watches has changed
   */
  static void append(Session session, boolean watchTouched, long nowMillis, StringBuilder into) {
    ClientConnection connection = session.connection();
    long queryBytes = connection.queryBufferBytes();
    long queuedBytes = session.multi().queuedBytes();
    long outputBytes = connection.outputBufferBytes();
    into.append("id=").append(session.id());
    into.append(" addr=").append(connection.remoteAddress());
    into.append(" laddr=").append(connection.localAddress());
    into.append(" fd=").append(connection.fileDescriptor());
    into.append(" name=").append(session.name());
    into.append(" age=").append(seconds(nowMillis - session.activity().createdMillis()));
    into.append(" idle=").append(seconds(nowMillis - session.activity().lastInteractionMillis()));
    into.append(" flags=").append(flags(session, watchTouched));
    into.append(" db=").append(session.database());
    into.append(" sub=").append(session.subscriptions().channels());
    into.append(" psub=").append(session.subscriptions().patterns());
    into.append(" ssub=").append(session.subscriptions().shardChannels());
    into.append(" multi=").append(session.multi().queuedCommands());
    into.append(" qbuf=").append(queryBytes);
    into.append(" qbuf-free=0 argv-mem=0");
    into.append(" multi-mem=").append(queuedBytes);
    into.append(" rbs=0 rbp=0");
    into.append(" obl=").append(outputBytes);
    into.append(" oll=0");
    into.append(" omem=").append(outputBytes);
    into.append(" tot-mem=").append(queryBytes + queuedBytes + outputBytes);
    into.append(" events=").append(outputBytes > 0 ? "rw" : "r");
    into.append(" cmd=").append(session.activity().lastCommand());
    into.append(" user=").append(session.access().user());
    TrackingOptions tracking = session.caching().tracking();
    into.append(" redir=").append(tracking == null ? -1 : tracking.redirect());
    into.append(" resp=").append(session.respVersion().number());
    into.append(" lib-name=").append(session.libraryName());
    into.append(" lib-ver=").append(session.libraryVersion());
    into.append(" watch=").append(session.multi().watchedKeyCount());
    into.append(" io-thread=").append(connection.eventLoop());
    into.append(" tot-net-in=").append(session.activity().inputBytes());
    into.append(" tot-net-out=").append(session.activity().outputBytes());
    into.append(" tot-cmds=").append(session.activity().commands());
    into.append('\n');
  }

  /** Whole seconds, not negative when the clock was set back. */
  private static long seconds(long millis) {
    return Math.max(0, millis / MILLIS_PER_SECOND);
  }

  private static String flags(Session session, boolean watchTouched) {
    StringBuilder flags = new StringBuilder();
    if (session.monitor()) {
      flags.append('O');
    }
    if (session.subscriptions().any()) {
      flags.append('P');
    }
    if (session.multi().queuedCommands() >= 0) {
      flags.append('x');
    }
    if (session.blocked()) {
      flags.append('b');
    }
    TrackingOptions tracking = session.caching().tracking();
    if (tracking != null) {
      flags.append('t');
    }
    if (session.caching().redirectionBroken()) {
      flags.append('R');
    }
    if (tracking != null && tracking.broadcast()) {
      flags.append('B');
    }
    if (watchTouched) {
      flags.append('d');
    }
    if (session.closing()) {
      flags.append('c');
    }
    if (session.connection().isUnixSocket()) {
      flags.append('U');
    }
    if (session.levels().readOnly()) {
      flags.append('r');
    }
    if (session.noEvict()) {
      flags.append('e');
    }
    if (session.noTouch()) {
      flags.append('T');
    }
    return flags.isEmpty() ? "N" : flags.toString();
  }
}
