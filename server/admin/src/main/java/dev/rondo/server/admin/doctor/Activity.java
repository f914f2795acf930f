package dev.rondo.server.admin.doctor;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A node's answers about its keys and clients. They contain no values. Keys are {@link KeyText}.
 */
public final class Activity {
  private Activity() {}

  /**
   * A key with many requests.
   *
   * @param operations per second
   */
  public record HotKey(long database, String key, long operations) {}

  /**
   * A key with a large value.
   *
   * @param bytes its approximate size in memory
   */
  public record LargeKey(long database, String key, String type, long bytes, long elements) {}

  /** The answer to {@link Topic#KEYS}. */
  public record Keys(List<HotKey> hot, List<LargeKey> large) {}

  /**
   * An entry of the slow log.
   *
   * @param timeMillis since 1970
   * @param keys its first keys; other arguments may be values
   * @param stages the microseconds in each; null from a node of the previous release
   */
  public record SlowCommand(
      long timeMillis,
      long micros,
      String command,
      List<String> keys,
      String client,
      String clientName,
      @Nullable Map<String, Long> stages) {}

  /** The answer to {@link Topic#SLOW}, the newest first. */
  public record SlowCommands(List<SlowCommand> commands) {}

  /**
   * A connected client.
   *
   * @param commands how many it has sent
   */
  public record Client(
      String address,
      String name,
      String user,
      String library,
      long ageMillis,
      long idleMillis,
      long commands,
      String lastCommand) {}

  /** The answer to {@link Topic#CLIENTS}: the busiest ones. */
  public record Clients(long connected, List<Client> clients) {
    /** The connections without their last commands, which tell who did something. */
    public Clients withoutCommands() {
      return new Clients(
          connected,
          clients.stream()
              .map(each ->
                  new Client(
                      each.address,
                      each.name,
                      each.user,
                      each.library,
                      each.ageMillis,
                      each.idleMillis,
                      each.commands,
                      ""))
              .toList());
    }
  }

  /**
   * The answer to {@link Topic#KEY}.
   *
   * @param fields the reply of ENTRY; empty if the node has no row for the key
   */
  public record Copy(Map<String, Object> fields) {}
}
