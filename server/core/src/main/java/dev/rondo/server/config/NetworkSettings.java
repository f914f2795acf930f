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
      fixed("port", integer(0, 65535), 6379, "TCP port for clients; 0 selects a free port.");

  public static final Setting<List<String>> BIND =
      fixed(
          "bind",
          words(
              MAX_ADDRESSES,
              "up to 16 addresses; * is all of IPv4; a leading -, as in -::1, makes an "
                  + "address optional"),
          List.of("*", "-::*"),
          "Addresses to listen on. An address prefixed with - is skipped if this machine"
              + " does not have it.");

  public static final Setting<Boolean> PROTECTED_MODE =
      changeable(
          "protected-mode", yesNo(), true, "Accept only local clients while no password is set.");

  public static final Setting<String> REQUIREPASS =
      changeable("requirepass", text(), "", "Password of the default user; empty for none.")
          .secret();

  public static final Setting<Integer> TCP_BACKLOG =
      fixed(
          "tcp-backlog",
          integer(0, Integer.MAX_VALUE),
          511,
          "Maximum number of connections waiting to be accepted.");

  public static final Setting<Integer> TCP_KEEPALIVE =
      changeable(
          "tcp-keepalive",
          integer(0, Integer.MAX_VALUE),
          300,
          "Idle time in seconds before TCP keepalive probes are sent to a client; 0"
              + " disables them.");

  public static final Setting<Integer> MAX_REQUEST_WAIT =
      changeable(
          "max-request-wait",
          integer(0, Integer.MAX_VALUE),
          0,
          "Time in milliseconds that a command on keys may wait for an overloaded node before it"
              + " starts. After that it fails with BUSY, and has had no effect. 0 is no limit.");

  public static final Setting<Integer> TIMEOUT =
      changeable(
          "timeout",
          integer(0, Integer.MAX_VALUE),
          0,
          "Idle time in seconds after which a client is disconnected; 0 disables the timeout.");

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
          "Maximum size of one argument of a request, in bytes.");

  public static final Setting<Long> CLIENT_QUERY_BUFFER_LIMIT =
      changeable(
          "client-query-buffer-limit",
          memory(MIN_REQUEST_BYTES, Long.MAX_VALUE),
          1L << 30,
          "Maximum memory that one request may use while it is being received, in bytes.");

  public static final Setting<OutputBufferLimits> CLIENT_OUTPUT_BUFFER_LIMIT =
      changeable(
          "client-output-buffer-limit",
          OutputBufferLimits.TYPE,
          OutputBufferLimits.DEFAULT,
          "Output buffer limits at which a slow client is disconnected: class, hard"
              + " limit, soft limit, and seconds above the soft limit.");

  public static final Setting<Integer> IO_THREADS =
      fixed(
          "io-threads",
          integer(0, MAX_IO_THREADS),
          0,
          "Number of event loops that serve clients; 0 uses the number of CPUs minus one,"
              + " at least 1 and at most 8.");

  public static final Setting<Integer> IO_THREADS_BUSY_PERCENT =
      changeable(
          "io-threads-busy-percent",
          integer(0, 100),
          60,
          "CPU usage of one event loop at which connections are spread over all loops. Below it,"
              + " they share as few loops as they need, which saves CPU time; 0 always uses all.");

  public static final Setting<Guard> ENABLE_DEBUG_COMMAND =
      fixed(
          "enable-debug-command",
          choice(List.of(Guard.NO, Guard.YES, Guard.LOCAL)),
          Guard.NO,
          "Whether DEBUG is allowed: never, always, or only for local clients.");

  public static final Setting<Integer> TRACKING_TABLE_MAX_KEYS =
      changeable(
          "tracking-table-max-keys",
          integer(0, Integer.MAX_VALUE),
          1_000_000,
          "Maximum number of keys tracked for client-side caching; 0 for as many as"
              + " node-memory allows.");

  public static final Setting<String> REPORTED_REDIS_VERSION =
      changeable(
          "reported-redis-version",
          choice(RedisCompatibility.VERSION, RedisCompatibility.FORMER_VERSION),
          RedisCompatibility.VERSION,
          "Redis version that INFO, HELLO and scripts report. Clients use it to choose"
              + " their commands; all commands work with either value.");

  public static final Setting<String> ACLFILE =
      fixed(
          "aclfile",
          text(),
          "",
          "ACL file that defines the users, relative to dir; empty for none.");

  public static final Setting<List<String>> USER =
      fixed(
              "user",
              new UserLines(),
              List.of(),
              "Defines a user by its name and its rules, in the syntax of ACL SETUSER.")
          .secret()
          .fileOnly();

  public static final Setting<Integer> ACLLOG_MAX_LEN =
      changeable(
          "acllog-max-len",
          integer(0, Integer.MAX_VALUE),
          128,
          "Maximum number of entries in ACL LOG.");

  public static final Setting<String> ACL_PUBSUB_DEFAULT =
      changeable(
          "acl-pubsub-default",
          choice("resetchannels", "allchannels"),
          "resetchannels",
          "Default Pub/Sub channel permissions of a new user.");

  public static final Setting<String> UNIXSOCKET =
      fixed(
          "unixsocket",
          text(),
          "",
          "Unix socket to listen on in addition to TCP, or instead of TCP if port is 0;"
              + " empty for none.");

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
          MAX_REQUEST_WAIT,
          MAXCLIENTS,
          PROTO_MAX_BULK_LEN,
          CLIENT_QUERY_BUFFER_LIMIT,
          CLIENT_OUTPUT_BUFFER_LIMIT,
          IO_THREADS,
          IO_THREADS_BUSY_PERCENT,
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
