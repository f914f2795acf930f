package dev.rondo.server.command.cluster;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.session.Session;
import java.util.Locale;

/**
 * Decides what a connection learns about the cluster. Many clients and GUIs take any slot map as
 * the sign of a cluster, and then drop their database or reject cross-slot commands. So the client
 * port shows a map only to libraries that never ask for one unless they are cluster clients.
 *
 * @param showsCluster whether the client port shows the whole map to every client
 * @param leadsToDirectPort whether the client port sends Jedis and Lettuce to the direct ports
 * @param directPort as clients reach it; 0 for none
 */
public record Discovery(boolean showsCluster, boolean leadsToDirectPort, int directPort) {
  /** Redis's text, by which clients detect that there is no cluster. */
  static final String NO_CLUSTER = "ERR This instance has cluster support disabled";

  /** Refuses a connection that must see one server. */
  void checkMap(Session session) {
    if (!seesCluster(session) && !isJedisOrLettuce(session)) {
      throw CommandException.refusal(
          NO_CLUSTER
              + (directPort == 0
                  ? " on this port: cluster clients need a direct port, so set direct-port"
                  : " on this port: cluster clients must use the direct port " + directPort));
    }
  }

  /** Operators and their scripts need CLUSTER INFO, but RedisInsight detects a cluster by it. */
  void checkInfo(Session session) {
    if (session.name().startsWith("redisinsight")) {
      checkMap(session);
    }
  }

  /**
   * Whether the connection's map has one master. Each client port answers for all keys, so a client
   * that adds up the replies of several masters would count each key several times.
   */
  boolean hasOneMaster(Session session) {
    return !seesCluster(session) && !leadsToDirectPort;
  }

  /** Whether the client sends DBSIZE, KEYS and FLUSHDB once per range instead of per master. */
  static boolean asksEachRange(Session session) {
    return uses(session, "vertx-redis-client");
  }

  private boolean seesCluster(Session session) {
    return showsCluster || session.connection().isDirect() || uses(session, "rondo");
  }

  static boolean isJedisOrLettuce(Session session) {
    return uses(session, "jedis") || uses(session, "lettuce");
  }

  /** Frameworks append their own name in parentheses. */
  private static boolean uses(Session session, String library) {
    String name = session.libraryName().toLowerCase(Locale.ROOT);
    return name.equals(library) || name.startsWith(library + "(");
  }
}
