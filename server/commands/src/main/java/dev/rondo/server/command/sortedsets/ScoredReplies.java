package dev.rondo.server.command.sortedsets;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.resp.RespVersion;
import dev.rondo.server.command.replies.LongReply;
import java.util.List;

/**
 * Writes members with scores: as a flat array in RESP2, as pairs in RESP3 (Redis command page
 * ZRANGE).
 */
final class ScoredReplies {
  private ScoredReplies() {}

  /** A span of a sorted set. */
  static LongReply of(SortedSet set, RankSpan span, boolean reverse, boolean withScores) {
    return LongReply.of(
        out -> header(span.length(), withScores, out),
        span.length(),
        (out, i) -> {
          int rank = reverse ? span.toExclusive() - 1 - i : span.from() + i;
          write(set.member(rank), withScores ? set.score(rank) : 0, withScores, out);
        });
  }

  /** Writes members in the order given. */
  static void write(List<ScoredMember> members, boolean withScores, ReplyWriter out) {
    header(members.size(), withScores, out);
    for (ScoredMember scored : members) {
      write(scored.member(), scored.score(), withScores, out);
    }
  }

  private static void header(int members, boolean withScores, ReplyWriter out) {
    boolean flat = withScores && out.version() != RespVersion.RESP3;
    out.array(flat ? Math.multiplyExact(members, 2) : members);
  }

  private static void write(byte[] member, double score, boolean withScore, ReplyWriter out) {
    if (withScore && out.version() == RespVersion.RESP3) {
      out.array(2);
    }
    out.bulk(member);
    if (withScore) {
      out.real(score);
    }
  }
}
