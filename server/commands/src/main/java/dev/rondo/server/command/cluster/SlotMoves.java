package dev.rondo.server.command.cluster;

import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.resp.RespVersion;
import dev.rondo.server.command.cluster.ClusterReport.KnownNode;
import dev.rondo.server.session.Handoff;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.Sessions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Pushes SMIGRATED when a new ring has given slots another master. The client port sends no MOVED,
 * so some cluster clients would never learn of a new node otherwise. One thread at a time may use
 * it.
 */
public final class SlotMoves {
  private record Move(NodeAddress from, NodeAddress to) {}

  private final Sessions sessions;
  private final Supplier<ClusterReport> report;

  /** The last ring whose nodes were all up. So all nodes of a data centre push the same moves. */
  private @Nullable ClusterReport stable;

  public SlotMoves(Sessions sessions, Supplier<ClusterReport> report) {
    this.sessions = sessions;
    this.report = report;
  }

  /** To be called regularly while no plan changes the ring that has this epoch. */
  public void follow(long epoch) {
    ClusterReport before = stable;
    if (before != null && before.epoch() == epoch) {
      return;
    }
    ClusterReport now = report.get();
    if (!now.ringNodes().stream().map(now::node).allMatch(SlotMoves::isUp)) {
      return;
    }
    stable = now;
    if (before != null && sessions.all().stream().anyMatch(each -> each.handoff() != Handoff.OFF)) {
      Map<Move, String> plain =
          moves(before.forClusterClients(false), now.forClusterClients(false));
      Map<Move, String> encrypted =
          moves(before.forClusterClients(true), now.forClusterClients(true));
      for (Session session : sessions.all()) {
        Map<Move, String> moves = session.connection().isEncrypted() ? encrypted : plain;
        session.connection().execute(() -> push(session, now.epoch(), moves));
      }
    }
  }

  private static boolean isUp(@Nullable KnownNode node) {
    return node != null && node.isLive() && node.member().isInFullService();
  }

  /** The slots of each move, such as {@code 1-1,5-9}. Clients cannot parse IPv6 addresses here. */
  private static Map<Move, String> moves(ClusterReport before, ClusterReport now) {
    Map<Move, String> moves = new LinkedHashMap<>();
    List<ServedRange> olds = ServedRange.of(before);
    List<ServedRange> news = ServedRange.of(now);
    for (int i = 0, j = 0; i < olds.size() && j < news.size(); ) {
      ServedRange old = olds.get(i);
      ServedRange next = news.get(j);
      int last = Math.min(old.last(), next.last());
      Move move =
          new Move(old.master().member().clientAddress(), next.master().member().clientAddress());
      if (!move.from().equals(move.to())
          && !(move.from().host() + move.to().host()).contains(":")) {
        moves.merge(move, Math.max(old.first(), next.first()) + "-" + last, (a, b) -> a + "," + b);
      }
      i += old.last() == last ? 1 : 0;
      j += next.last() == last ? 1 : 0;
    }
    return moves;
  }

  private static void push(Session session, long epoch, Map<Move, String> moves) {
    if (!moves.isEmpty()
        && session.handoff() != Handoff.OFF
        && session.respVersion() == RespVersion.RESP3) {
      session.connection().push(out -> write(epoch, moves, out));
    }
  }

  private static void write(long epoch, Map<Move, String> moves, ReplyWriter out) {
    out.push(3);
    out.bulk("SMIGRATED");
    out.integer(epoch);
    out.array(moves.size());
    moves.forEach((move, slots) -> {
      out.array(3);
      out.bulk(move.from().toString());
      out.bulk(move.to().toString());
      out.bulk(slots);
    });
  }
}
