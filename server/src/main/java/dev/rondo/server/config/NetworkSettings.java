package dev.rondo.server.config;

import static dev.rondo.server.config.Setting.changeable;
import static dev.rondo.server.config.Setting.fixed;
import static dev.rondo.server.config.ValueTypes.choice;
import static dev.rondo.server.config.ValueTypes.integer;
import static dev.rondo.server.config.ValueTypes.memory;
import static dev.rondo.server.config.ValueTypes.permissions;
import static dev.rondo.server.config.ValueTypes.text;
import static dev.rondo.server.config.ValueTypes.words;
import static dev.rondo.server.config.ValueTypes.yesNo;

import java.util.List;
import java.util.Map;

/** The settings for listening addresses, authentication, and limits per client. */
public final class NetworkSettings {
  /** The most event loops that serve clients. */
  public static final int MAX_IO_THREADS = 128;

  /** Which clients may use a command that Redis guards. */
  public enum Guard {
    NO,
    YES,
    /** Connections from this machine. */
    LOCAL
  }

  private static final int MAX_ADDRESSES = 16;
  private static final long MIN_REQUEST_BYTES = 1L << 20;

  public static final Setting<Integer> PORT =
      fixed("port", integer(0, 65535), 6379, "TCP port for clients; 0 takes a free one.");

  public static final Setting<List<String>> BIND =
      fixed(
          "bind",
          words(
              MAX_ADDRESSES,
              "up to 16 addresses; * is all of IPv4; a leading -, as in -::1, makes an "
                  + "address optional"),
          List.of("*", "-::*"),
          "Addresses to listen on. An address with - in front may be missing on this machine.");

  public static final Setting<Boolean> PROTECTED_MODE =
      changeable(
          "protected-mode",
          yesNo(),
          true,
          "While no password is set, serve only clients from this machine.");

  public static final Setting<String> REQUIREPASS =
      changeable("requirepass", text(), "", "Password of the default user; empty for none.")
          .secret();

  public static final Setting<Integer> TCP_BACKLOG =
      fixed(
          "tcp-backlog",
          integer(0, Integer.MAX_VALUE),
          511,
          "Connections that may wait to be accepted.");

  public static final Setting<Integer> TCP_KEEPALIVE =
      changeable(
          "tcp-keepalive",
          integer(0, Integer.MAX_VALUE),
          300,
          "Seconds without traffic before TCP probes a client; 0 for never.");

  public static final Setting<Boolean> PIPELINE_OVERLAP =
      changeable(
          "pipeline-overlap",
          yesNo(),
          true,
          "Whether pipelined single-key commands of a connection may run concurrently. With no,"
              + " all commands take effect in order, as in Redis, and pipelines in a cluster are"
              + " slower.");

  public static final Setting<Integer> TIMEOUT =
      changeable(
          "timeout",
          integer(0, Integer.MAX_VALUE),
          0,
          "Seconds without a request before a client is disconnected; 0 for never.");

  public static final Setting<Integer> MAXCLIENTS =
      changeable(
          "maxclients",
          integer(1, Integer.MAX_VALUE),
          10_000,
          "Maximum number of connected clients.");

  public static final Setting<Long> PROTO_MAX_BULK_LEN =
      changeable(
          "proto-max-bulk-len",
          memory(MIN_REQUEST_BYTES, Long.MAX_VALUE),
          512L << 20,
          "Longest argument of a request, in bytes.");

  public static final Setting<Long> CLIENT_QUERY_BUFFER_LIMIT =
      changeable(
          "client-query-buffer-limit",
          memory(MIN_REQUEST_BYTES, Long.MAX_VALUE),
          1L << 30,
          "Maximum memory one request may take while it is received, in bytes.");

  public static final Setting<OutputBufferLimits> CLIENT_OUTPUT_BUFFER_LIMIT =
      changeable(
          "client-output-buffer-limit",
          OutputBufferLimits.TYPE,
          OutputBufferLimits.DEFAULT,
          "When a client that reads too slowly is disconnected: class, hard bytes, soft bytes, soft seconds.");

  public static final Setting<Integer> IO_THREADS =
      fixed(
              "io-threads",
              integer(0, MAX_IO_THREADS),
              0,
              "Event loops that serve clients; 0 for one less than processors, 1 to 8.")
          .alias("event-loops");

  public static final Setting<Guard> ENABLE_DEBUG_COMMAND =
      fixed(
          "enable-debug-command",
          choice(List.of(Guard.NO, Guard.YES, Guard.LOCAL)),
          Guard.NO,
          "Whether DEBUG may be called: never, always, or from this machine.");

  public static final Setting<Integer> TRACKING_TABLE_MAX_KEYS =
      changeable(
          "tracking-table-max-keys",
          integer(0, Integer.MAX_VALUE),
          1_000_000,
          "Maximum number of keys tracked for client-side caching; 0 for no limit.");

  public static final Setting<String> REPORTED_REDIS_VERSION =
      changeable(
          "reported-redis-version",
          choice(RedisCompatibility.VERSION, RedisCompatibility.FORMER_VERSION),
          RedisCompatibility.VERSION,
          "The version of Redis that INFO, HELLO and scripts report; clients choose their commands"
              + " by it. All commands work with either.");

  public static final Setting<String> ACLFILE =
      fixed("aclfile", text(), "", "File of the users; empty for none. Relative to dir.");

  public static final Setting<List<String>> USER =
      fixed(
              "user",
              new UserLines(),
              List.of(),
              "A user: its name, and its rules as ACL SETUSER takes them.")
          .secret()
          .fileOnly();

  public static final Setting<Integer> ACLLOG_MAX_LEN =
      changeable("acllog-max-len", integer(0, Integer.MAX_VALUE), 128, "Entries ACL LOG keeps.");

  public static final Setting<String> ACL_PUBSUB_DEFAULT =
      changeable(
          "acl-pubsub-default",
          choice("resetchannels", "allchannels"),
          "resetchannels",
          "Channels a new user may use.");

  public static final Setting<String> UNIXSOCKET =
      fixed(
          "unixsocket",
          text(),
          "",
          "Unix socket to listen on as well; with port 0, instead. Empty for none.");

  public static final Setting<Integer> UNIXSOCKETPERM =
      fixed(
          "unixsocketperm",
          permissions(),
          0,
          "Permissions of the Unix socket; 0 for the system's default.");

  public static final Setting<Map<String, String>> RENAME_COMMAND =
      fixed(
              "rename-command",
              RenamedCommands.TYPE,
              Map.of(),
              "Renames a command; the new name \"\" disables it.")
          .secret()
          .fileOnly();

  static final List<Setting<?>> ALL =
      List.of(
          PORT,
          BIND,
          PROTECTED_MODE,
          REQUIREPASS,
          TCP_BACKLOG,
          TCP_KEEPALIVE,
          TIMEOUT,
          PIPELINE_OVERLAP,
          MAXCLIENTS,
          PROTO_MAX_BULK_LEN,
          CLIENT_QUERY_BUFFER_LIMIT,
          CLIENT_OUTPUT_BUFFER_LIMIT,
          IO_THREADS,
          ENABLE_DEBUG_COMMAND,
          TRACKING_TABLE_MAX_KEYS,
          REPORTED_REDIS_VERSION,
          ACLFILE,
          USER,
          ACLLOG_MAX_LEN,
          ACL_PUBSUB_DEFAULT,
          UNIXSOCKET,
          UNIXSOCKETPERM,
          RENAME_COMMAND);

  private NetworkSettings() {}
}
