package dev.rondo.server.session.tracking;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.resp.RespVersion;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.Sessions;
import dev.rondo.server.session.SubscriptionKind;
import dev.rondo.server.session.TrackingOptions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The invalidation messages of client-side caching: a push with RESP3, otherwise a message on the
 * channel {@code __redis__:invalidate} to another, subscribed client. They follow the replies to
 * all of the client's earlier requests.
 */
final class Invalidations {
  private static final String CHANNEL = "__redis__:invalidate";

  private final Sessions sessions;

  Invalidations(Sessions sessions) {
    this.sessions = sessions;
  }

  /**
   * Notifies a client of changed keys.
   *
   * @param keys null for all keys that it has read
   */
  void send(Session session, TrackingOptions options, @Nullable List<byte[]> keys) {
    if (options.redirect() == 0) {
      push(session, false, keys);
      return;
    }
    Session redirected = sessions.find(options.redirect());
    if (redirected == null) {
      redirectionBroke(session, options.redirect());
    } else {
      push(redirected, true, keys);
    }
  }

  private static void push(Session to, boolean redirected, @Nullable List<byte[]> keys) {
    to.connection()
        .invalidate(out -> {
          if (to.respVersion() == RespVersion.RESP3) {
            out.push(2);
            out.bulk("invalidate");
            keys(keys, out);
          } else if (redirected && to.subscriptions().any()) {
            out.push(3);
            out.bulk(SubscriptionKind.CHANNEL.messageName());
            out.bulk(CHANNEL);
            keys(keys, out);
          }
        });
  }

  private static void keys(@Nullable List<byte[]> keys, ReplyWriter out) {
    if (keys == null) {
      out.nil();
    } else {
      out.array(keys.size());
      keys.forEach(out::bulk);
    }
  }

  private static void redirectionBroke(Session session, long redirect) {
    session.caching().redirectionBroken(true);
    session
        .connection()
        .pushBehindReplies(out -> {
          if (session.respVersion() == RespVersion.RESP3) {
            out.push(2);
            out.bulk("tracking-redir-broken");
            out.integer(redirect);
          }
        });
  }
}
