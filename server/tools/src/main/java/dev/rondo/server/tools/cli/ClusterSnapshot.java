package dev.rondo.server.tools.cli;

import dev.rondo.server.admin.backup.BackupRing;
import dev.rondo.server.json.JsonReader;
import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerErrorException;
import dev.rondo.server.tools.cli.NodeOptions.Address;
import dev.rondo.server.tools.client.RedisConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * One attempt to make nodes write their parts of one snapshot. Each step is sent to all nodes, and
 * the next one only after all have replied: {@code server/BACKUP.md}.
 */
final class ClusterSnapshot implements AutoCloseable {
  /** A node that does not answer within this time takes no part. */
  private static final Duration PROBE_LIMIT = Duration.ofSeconds(5);

  private static final Duration STEP_LIMIT = Duration.ofSeconds(60);

  /** How {@link #take} has ended. */
  enum Outcome {
    TAKEN,
    /** Nothing was written, and another attempt may succeed. */
    MISSED,
    /** A node refuses backups or this user, or is writing another backup. */
    REFUSED
  }

  /** Connections are opened in advance, because nodes wait only briefly for each step. */
  private record Participant(RedisConnection steps, RedisConnection writing) {
    void close() {
      steps.close();
      writing.close();
    }
  }

  private final NodeOptions node;
  private final Duration limit;
  private final String name;
  private final List<String> options;
  private final Map<Address, Participant> participants = new LinkedHashMap<>();
  private final Map<Address, String> absent = new LinkedHashMap<>();
  private final Map<Address, IOException> failures = new LinkedHashMap<>();

  /**
   * @param limit how long a node may take to write its part
   * @param options the arguments of BACKUP WRITE that follow the name, without KEEP
   */
  ClusterSnapshot(NodeOptions node, Duration limit, String name, List<String> options) {
    this.node = node;
    this.limit = limit;
    this.name = name;
    this.options = options;
  }

  /** Adds a node, unless it is unreachable. */
  void connect(Address address) {
    List<RedisConnection> opened = new ArrayList<>();
    try {
      try (RedisConnection probe = node.connect(address, PROBE_LIMIT)) {
        probe.send("PING");
        probe.flush();
        var _ = probe.read(); // NOPERM is an answer, too
      }
      opened.add(node.connect(address, STEP_LIMIT));
      opened.add(node.connect(address, limit));
      participants.put(address, new Participant(opened.get(0), opened.get(1)));
    } catch (IOException e) {
      opened.forEach(RedisConnection::close);
      absent.put(address, "not reachable: " + e.getMessage());
    }
  }

  String name() {
    return name;
  }

  List<Address> participants() {
    return List.copyOf(participants.keySet());
  }

  /** The nodes that take no part, with the reasons. */
  Map<Address, String> absent() {
    return absent;
  }

  /** The participants that have failed. */
  Map<Address, IOException> failures() {
    return failures;
  }

  /** Fixes the contents of all parts. */
  Outcome take() {
    askAll(false, request("PREPARE", options.stream()));
    for (Address address : participants()) {
      if (failures.get(address) instanceof ServerErrorException e && e.code().equals("LOADING")) {
        absent.put(address, e.getMessage());
        failures.remove(address);
        participants.computeIfPresent(
            address,
            (_, participant) -> {
              participant.close();
              return null;
            });
      }
    }
    if (!failures.isEmpty()) {
      Outcome outcome = outcomeOfPrepare();
      cancel();
      return outcome;
    }
    for (String step : List.of("HOLD", "CUT")) {
      askAll(false, request("STEP", Stream.of(step)));
      if (!failures.isEmpty()) {
        cancel();
        return Outcome.MISSED;
      }
    }
    return Outcome.TAKEN;
  }

  private Outcome outcomeOfPrepare() {

    return failures.values().stream().anyMatch(ServerErrorException.class::isInstance)
        ? Outcome.REFUSED
        : Outcome.MISSED;
  }

  /** Each node replies with an error once it has abandoned its part. */
  void cancel() {
    var _ = askIgnoringErrors(request("STEP", Stream.of("CANCEL")));
  }

  /** The ring of each participant that lets this user ask for it. */
  List<BackupRing> rings() {
    return askIgnoringErrors("BACKUP", "RING").stream()
        .map(reply -> JsonReader.read(reply.toString(), BackupRing.class))
        .toList();
  }

  /** A broken connection stays a failure, because its next reply may be a late one. */
  private Collection<RedisValue> askIgnoringErrors(String... request) {
    Map<Address, IOException> causes = new LinkedHashMap<>(failures);
    Collection<RedisValue> replies = askAll(false, request).values();
    failures.values().removeIf(ServerErrorException.class::isInstance);
    failures.putAll(causes);
    return replies;
  }

  /** Makes the nodes write the parts that were taken, and returns the replies of those that did. */
  Map<Address, RedisValue> write() {
    return askAll(true, request("STEP", Stream.of("WRITE")));
  }

  /** As {@link #write}, but each node chooses its own point in time. */
  Map<Address, RedisValue> writeIndependently(List<String> keep) {
    failures.clear();
    return askAll(true, request("WRITE", Stream.concat(options.stream(), keep.stream())));
  }

  /**
   * Returns the failures. It asks one node after the other, because they may delete from the same
   * repository.
   */
  Map<Address, IOException> commit(String summary, List<String> keep) {
    String[] request =
        request("COMMIT", Stream.of(List.of(summary), options, keep).flatMap(List::stream));
    Map<Address, IOException> failed = new LinkedHashMap<>();
    for (Address address : participants()) {
      // a node with the setting timeout closes idle connections while slower nodes upload
      try (RedisConnection connection = node.connect(address, limit)) {
        var _ = connection.call(request);
      } catch (IOException e) {
        failed.put(address, e);
      }
    }
    return failed;
  }

  private String[] request(String subcommand, Stream<String> arguments) {
    return Stream.concat(Stream.of("BACKUP", subcommand, name), arguments).toArray(String[]::new);
  }

  /** Sends a request to all participants that have not failed, and then reads their replies. */
  private Map<Address, RedisValue> askAll(boolean takesLong, String[] request) {
    Map<Address, RedisConnection> asked = new LinkedHashMap<>();
    participants.forEach((address, participant) -> {
      RedisConnection connection = takesLong ? participant.writing() : participant.steps();
      try {
        if (!failures.containsKey(address)) {
          connection.send(request);
          connection.flush();
          asked.put(address, connection);
        }
      } catch (IOException e) {
        failures.put(address, e);
      }
    });
    Map<Address, RedisValue> replies = new LinkedHashMap<>();
    asked.forEach((address, connection) -> {
      try {
        RedisValue reply = connection.read();
        connection.throwIfError(reply);
        replies.put(address, reply);
      } catch (IOException e) {
        failures.put(address, e);
      }
    });
    return replies;
  }

  @Override
  public void close() {
    participants.values().forEach(Participant::close);
  }
}
