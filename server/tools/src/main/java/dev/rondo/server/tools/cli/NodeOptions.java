package dev.rondo.server.tools.cli;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.rondo.server.config.ConfigSources;
import dev.rondo.server.edge.tls.TlsContexts;
import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.redis.reply.ServerErrorException;
import dev.rondo.server.tools.client.NoAnswerException;
import dev.rondo.server.tools.client.RedisConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** The options for connecting to a node, and the methods that send it requests. */
final class NodeOptions {
  /** A command fails without the named node, and on a busy machine its own start is slow, too. */
  private static final long PATIENT_MILLIS = 30_000;

  /** Other nodes are asked in turn, and one that hangs must not delay a report for long. */
  private static final long QUICK_MILLIS = 2_000;

  private static final int ATTEMPTS_AT_MAXCLIENTS = 4;

  private static final Pattern ASKS_A_NODE = Pattern.compile("rondo (?!server|plan)");
  private static final Set<String> REPEATED =
      Set.of(
          "--host",
          "--port",
          "--user",
          "--tls",
          "--verify-hostname",
          "--cacert",
          "--cert",
          "--key");

  @Option(
      names = "--host",
      paramLabel = "HOST",
      defaultValue = "127.0.0.1",
      description = "Host name or IP address of the node. Default: ${DEFAULT-VALUE}")
  private String host = "127.0.0.1";

  @Option(
      names = "--port",
      paramLabel = "PORT",
      defaultValue = "6379",
      description = "Client port of the node. Default: RONDO_PORT, or 6379")
  private int port;

  @Option(
      names = "--user",
      paramLabel = "USER",
      defaultValue = "",
      description = "User to authenticate as. Default: the user 'default'")
  private String user = "";

  // not a defaultValue, in which picocli would expand $
  @Option(
      names = "--password",
      paramLabel = "PASSWORD",
      description =
          "Password of the user. Default: RONDO_REQUIREPASS or RONDO_REQUIREPASS_FILE, or none")
  private @Nullable String password;

  @Option(names = "--tls", description = "Connects with TLS.")
  private boolean tls;

  @Option(
      names = "--verify-hostname",
      description =
          "Verifies that the node's certificate has its host name, even with --cacert."
              + " Without --cacert, the host name is always verified.")
  private boolean verifiesHostname;

  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      defaultValue = "${env:RONDO_TLS_CA_CERT_FILE}",
      description =
          "CA certificates for verifying the nodes. Default: RONDO_TLS_CA_CERT_FILE, or"
              + " Java's trust store")
  private @Nullable Path authorities;

  @Option(
      names = "--cert",
      paramLabel = "FILE",
      defaultValue = "${env:RONDO_TLS_CERT_FILE}",
      description = "Client certificate. Default: RONDO_TLS_CERT_FILE, or none")
  private @Nullable Path certificate;

  @Option(
      names = "--key",
      paramLabel = "FILE",
      defaultValue = "${env:RONDO_TLS_KEY_FILE}",
      description = "Private key of the client certificate. Default: RONDO_TLS_KEY_FILE, or none")
  private @Nullable Path key;

  @Option(
      names = "--timeout",
      paramLabel = "MILLIS",
      description =
          "Timeout in milliseconds. Default: "
              + PATIENT_MILLIS
              + "; "
              + QUICK_MILLIS
              + " for ping and for other nodes")
  private @Nullable Long timeoutMillis;

  /** Where a node is reached. */
  record Address(String host, int port) {
    @Override
    public String toString() {
      return AddressText.text(host, Integer.toString(port));
    }
  }

  /** The node that the options name. */
  Address address() {
    return new Address(host, port);
  }

  /**
   * Adds the connection options of a command line to a command that is suggested to its user, if
   * that command asks a node. A placeholder stands for the password.
   */
  static String addressed(String suggested, CommandSpec running) {
    if (!ASKS_A_NODE.matcher(suggested).lookingAt()) {
      return suggested;
    }
    StringBuilder command = new StringBuilder(suggested);
    for (OptionSpec option : running.commandLine().getParseResult().matchedOptionsSet()) {
      if (REPEATED.contains(option.longestName())) {
        command.append(' ').append(option.longestName());
        if (!option.typeInfo().isBoolean()) {
          command.append(' ').append(quoted(option.originalStringValues().getFirst()));
        }
      } else if (option.longestName().equals("--password")) {
        command.append(" --password PASSWORD");
      }
    }
    return command.toString();
  }

  private static String quoted(String word) {
    return word.matches("[\\w./:@-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }

  /** The timeout of requests to that node. */
  Duration timeout() {
    return Duration.ofMillis(timeoutMillis == null ? PATIENT_MILLIS : timeoutMillis);
  }

  /** Sends requests to the node, each as its words, and gives the answers. */
  List<RedisValue> ask(List<List<String>> requests) throws IOException, InterruptedException {
    return askWithin(PATIENT_MILLIS, address(), requests);
  }

  /** As {@link #ask(List)}, but to any node of the same cluster, and with less patience. */
  List<RedisValue> ask(String otherHost, int otherPort, List<List<String>> requests)
      throws IOException, InterruptedException {
    return askWithin(QUICK_MILLIS, new Address(otherHost, otherPort), requests);
  }

  private List<RedisValue> askWithin(long defaultMillis, Address node, List<List<String>> requests)
      throws IOException, InterruptedException {
    Duration timeout = Duration.ofMillis(timeoutMillis == null ? defaultMillis : timeoutMillis);
    try {
      return ask(node.host(), node.port(), requests, timeout);
    } catch (NoAnswerException e) {
      throw new IOException(e.getMessage() + "; --timeout allows more", e);
    }
  }

  /** Sends requests to the node at an address, with a given timeout. */
  List<RedisValue> ask(
      String otherHost, int otherPort, List<List<String>> requests, Duration timeout)
      throws IOException, InterruptedException {
    ServerAddress node = server(timeout).at(otherHost, otherPort);
    for (int attempt = 1; ; attempt++) {
      // not at first, because a proxy may reject the request for a reserved connection
      try (RedisConnection connection = RedisConnection.open(node, attempt > 1)) {
        return connection.ask(requests.stream().map(RedisConnection::words).toList());
      } catch (ServerErrorException e) {
        if (!e.isTooManyClients() || attempt == ATTEMPTS_AT_MAXCLIENTS) {
          throw e;
        }
      }
    }
  }

  /** Opens a connection to a node, and logs in there. */
  RedisConnection connect(Address other, Duration timeout) throws IOException {
    return RedisConnection.open(server(timeout).at(other.host(), other.port()));
  }

  /** The node's address, credentials and TLS settings. */
  ServerAddress server(Duration timeout) throws IOException {
    ServerAddress.Encryption encryption =
        tls
            ? new ServerAddress.Encryption(
                TlsContexts.client(authorities, certificate, key),
                verifiesHostname || authorities == null)
            : null;
    String secret = password == null ? ConfigSources.password(System.getenv()) : password;
    return new ServerAddress(host, port, user, secret, encryption, (int) timeout.toMillis());
  }

  /** The text of the only answer; any other kind of reply is an error. */
  @CanIgnoreReturnValue
  String textOf(List<RedisValue> answers) throws IOException {
    if (answers.getFirst() instanceof RedisValue.Text text) {
      return text.value();
    }
    throw new IOException(host + ":" + port + ": unexpected answer: " + answers.getFirst());
  }

  /** Takes the default of {@code --port} from the environment, as a node does. */
  static IDefaultValueProvider defaults(Map<String, String> environment) {
    return argument ->
        argument instanceof OptionSpec option && option.longestName().equals("--port")
            ? ConfigSources.variable(environment, "RONDO_PORT").orElse(null)
            : null;
  }
}
