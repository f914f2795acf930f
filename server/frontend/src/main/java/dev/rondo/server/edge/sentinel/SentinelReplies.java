package dev.rondo.server.edge.sentinel;

import dev.rondo.resp.ReplyWriter;
import java.util.List;

/** The longer replies of the Sentinel port, with the fields that clients read. */
final class SentinelReplies {
  private SentinelReplies() {}

  static void master(String name, Candidate master, int otherSentinels, ReplyWriter out) {
    fields(
        out,
        List.of(
            List.of("name", name),
            List.of("ip", master.host()),
            List.of("port", master.port()),
            List.of("runid", master.runId()),
            List.of("flags", "master"),
            List.of("role-reported", "master"),
            List.of("config-epoch", 0),
            List.of("num-slaves", 0),
            List.of("num-other-sentinels", otherSentinels),
            List.of("quorum", Math.min(2, otherSentinels + 1))));
  }

  static void sentinel(Candidate node, ReplyWriter out) {
    fields(
        out,
        List.of(
            List.of("name", node.runId()),
            List.of("ip", node.host()),
            List.of("port", node.sentinelPort()),
            List.of("runid", node.runId()),
            List.of("flags", "sentinel")));
  }

  private static void fields(ReplyWriter out, List<List<?>> pairs) {
    out.map(pairs.size());
    pairs.forEach(pair -> pair.forEach(part -> out.bulk(part.toString())));
  }

  static void hello(Sentinel sentinel, long clientId, ReplyWriter out) {
    out.map(6);
    List.of("server", "redis", "version", sentinel.redisVersion(), "proto").forEach(out::bulk);
    out.integer(out.version().number());
    out.bulk("id");
    out.integer(clientId);
    List.of("mode", "sentinel", "modules").forEach(out::bulk);
    out.emptyArray();
  }

  static String serverInfo(Sentinel sentinel) {
    return "# Server\r\nredis_version:%s\r\nredis_mode:sentinel\r\nrun_id:%s\r\n"
        .formatted(sentinel.redisVersion(), Candidate.runId(sentinel.self()));
  }

  static String sentinelInfo(List<String> names, Candidate master, int otherSentinels) {
    StringBuilder text = new StringBuilder("# Sentinel\r\n");
    text.append("sentinel_masters:").append(names.size()).append("\r\nsentinel_tilt:0\r\n");
    for (int i = 0; i < names.size(); i++) {
      text.append(
          "master%d:name=%s,status=ok,address=%s:%d,slaves=0,sentinels=%d\r\n"
              .formatted(i, names.get(i), master.host(), master.port(), otherSentinels + 1));
    }
    return text.toString();
  }

  static void help(String command, List<String> subcommands, ReplyWriter out) {
    out.array(subcommands.size() + 1);
    out.simple(command + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:");
    subcommands.forEach(out::simple);
  }
}
