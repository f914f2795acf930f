package dev.rondo.server.tools.client;

import dev.rondo.server.redis.rdb.RdbPayload;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What INFO says of a server.
 *
 * @param fields all lines of the default sections
 * @param listsDatabases whether it has the section that names the databases with keys
 */
public record ServerInfo(Map<String, String> fields, boolean listsDatabases) {
  /** Higher than any RDB version, because Rondo's RESTORE decides support by the value's type. */
  private static final int ANY_RDB_VERSION = Integer.MAX_VALUE;

  public static ServerInfo ask(RedisConnection connection) throws IOException {
    String text = connection.call("INFO").toString();
    return new ServerInfo(Map.copyOf(fieldsOf(text)), text.contains("# Keyspace"));
  }

  /** The lines {@code name:value} of a reply, in their order. */
  public static Map<String, String> fieldsOf(String text) {
    Map<String, String> fields = new LinkedHashMap<>();
    for (String line : text.lines().toList()) {
      int colon = line.indexOf(':');
      if (colon > 0) {
        fields.put(line.substring(0, colon), line.substring(colon + 1));
      }
    }
    return fields;
  }

  /** A field; empty if it is missing. */
  public String text(String field) {
    return fields.getOrDefault(field, "");
  }

  /** The databases that have keys, whichever of them the user may select. */
  NavigableSet<Integer> databases() {
    return fields.keySet().stream()
        .filter(name -> name.matches("db\\d{1,9}"))
        .map(name -> Integer.valueOf(name.substring(2)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  public boolean isRondo() {
    return fields.containsKey("rondo_version");
  }

  /** Whether keys are sharded across masters that each serve only their own keys. */
  public boolean isRedisCluster() {
    return !isRondo() && text("cluster_enabled").equals("1");
  }

  /** Whether the connection goes to a direct port, which serves only the slots of its node. */
  boolean isDirectPort() {
    return fields.containsKey("rondo_direct_port");
  }

  public boolean isSentinel() {
    return text("redis_mode").equals("sentinel") || text("server_mode").equals("sentinel");
  }

  public boolean isReplica() {
    return text("role").equals("slave");
  }

  /** Whether it has PEXPIRETIME; otherwise expiries are computed from the time left. */
  public boolean reportsExactExpiry() {
    return isAtLeast(7, 0);
  }

  /** Names the history of changes that the replication offset counts; empty before Redis 4. */
  public String replicationId() {
    return text("master_replid");
  }

  /** Changes when the server is started again. */
  public String runId() {
    return text("run_id");
  }

  /** How many bytes were written to the replication stream. */
  public long replicationOffset() {
    String offset = text("master_repl_offset");
    return offset.isEmpty() ? 0 : Long.parseLong(offset);
  }

  /** Name and version, for the output. */
  public String product() {
    if (isRondo()) {
      return "Rondo " + text("rondo_version");
    }
    String valkey = text("valkey_version");
    return valkey.isEmpty() ? "Redis " + text("redis_version") : "Valkey " + valkey;
  }

  /** Whether the server is at least Redis {@code major}.{@code minor}, or works like it. */
  public boolean isAtLeast(int major, int minor) {
    String[] parts = text("redis_version").split("\\.", -1);
    try {
      int ownMajor = Integer.parseInt(parts[0]);
      int ownMinor = parts.length > 1 ? Integer.parseInt(parts[1]) : 0;
      return ownMajor > major || (ownMajor == major && ownMinor >= minor);
    } catch (NumberFormatException _) {
      return false;
    }
  }

  /** Whether RESTORE accepts an RDB version. Valkey has its own from that of Redis 7.4 on. */
  public boolean accepts(int version) {
    int own = rdbVersion();
    return own == RdbPayload.VALKEY_9_VERSION
        ? version == own || version < RdbPayload.REDIS_7_4_VERSION
        : version <= own;
  }

  /** The highest RDB version that the server's RESTORE accepts. */
  public int rdbVersion() {
    if (isRondo()) {
      return ANY_RDB_VERSION;
    }
    if (text("valkey_version").matches("(9|\\d\\d+)\\..*")) {
      return RdbPayload.VALKEY_9_VERSION;
    }
    if (isAtLeast(7, 4)) {
      return 12;
    }
    if (isAtLeast(7, 0)) {
      return isAtLeast(7, 2) ? 11 : 10;
    }
    return isAtLeast(5, 0) ? 9 : 8;
  }
}
