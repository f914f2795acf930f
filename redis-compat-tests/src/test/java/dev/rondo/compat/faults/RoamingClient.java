package dev.rondo.compat.faults;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.Reply;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/**
 * A client of a cluster with faults. It changes the node from time to time, and when one does not
 * answer. For one thread.
 */
final class RoamingClient implements AutoCloseable {
  /** After this time without a reply a client turns to another node. */
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  /** A client changes the node after about so many commands. */
  private static final int COMMANDS_A_NODE = 50;

  /** What a client knows about a command. */
  sealed interface Outcome {}

  /** It ran; the reply may be an error of Redis. */
  record Answered(Reply reply) implements Outcome {}

  enum Failed implements Outcome {
    /** Nothing was done. */
    REFUSED,
    /** TIMEOUT or no reply: it may have run, wholly or in part, or may still run. */
    UNKNOWN
  }

  private final List<InetSocketAddress> nodes;
  private final RandomGenerator random;
  private final Map<String, Integer> errors;
  private int node;
  private @Nullable RawClient connection;

  /** The outcome of the last command, if sending it has failed. */
  private Failed unsent = Failed.REFUSED;

  /**
   * @param errors counts each kind of failure; shared by threads
   */
  RoamingClient(
      List<InetSocketAddress> nodes, RandomGenerator random, Map<String, Integer> errors) {
    this.nodes = nodes;
    this.random = random;
    this.errors = errors;
  }

  /** The node of the last command, counted from 1. */
  int node() {
    return node + 1;
  }

  Outcome call(String... command) {
    send(command);
    return receive();
  }

  /** Repeats a read until it is answered. */
  Reply read(String... command) {
    Outcome outcome = call(command);
    if (!(outcome instanceof Answered)) {
      outcome =
          Awaitility.await(String.join(" ", command))
              .atMost(Duration.ofMinutes(1))
              .pollInSameThread()
              .until(() -> call(command), Answered.class::isInstance);
    }
    return ((Answered) outcome).reply();
  }

  /** Sends a command; {@link #receive} must follow. */
  void send(String... command) {
    if (random.nextInt(COMMANDS_A_NODE) == 0) {
      close();
    }
    unsent = Failed.REFUSED;
    try {
      if (connection == null) {
        node = random.nextInt(nodes.size());
        connection = RawClient.connect(nodes.get(node), PATIENCE);
      }
      unsent = Failed.UNKNOWN;
      connection.send(command);
    } catch (UncheckedIOException broken) {
      close();
    }
  }

  Outcome receive() {
    if (connection == null) {
      return failed(unsent == Failed.REFUSED ? "no connection" : "no reply", unsent);
    }
    try {
      Reply reply = connection.read();
      if (reply.isError() && reply.string().matches("(CLUSTERDOWN|BUSY|LOADING) .*")) {
        return failed(reply.toString(), Failed.REFUSED);
      }
      return reply.isError() && reply.string().startsWith("TIMEOUT ")
          ? failed("TIMEOUT", Failed.UNKNOWN)
          : new Answered(reply);
    } catch (UncheckedIOException broken) {
      close();
      return failed("no reply", Failed.UNKNOWN);
    }
  }

  private Outcome failed(String error, Failed outcome) {
    errors.merge(error, 1, Integer::sum);
    return outcome;
  }

  /** Closes the connection; the next command opens another. */
  @Override
  public void close() {
    if (connection != null) {
      connection.close();
      connection = null;
    }
  }
}
