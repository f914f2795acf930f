package dev.rondo.server.tools.cli;

import dev.rondo.server.edge.tls.TlsContexts;
import dev.rondo.server.redis.client.ServerAddress;
import dev.rondo.server.tools.migration.Endpoint;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options by which {@code rondo import} and {@code rondo export} reach the other server. */
final class RedisOptions {
  /** The variable that redis-cli takes passwords from. */
  private static final String PASSWORD_VARIABLE = "REDISCLI_AUTH";

  @Option(
      names = "--askpass",
      description =
          "Ask for the password of the redis:// address. Without a password there,"
              + " the environment variable REDISCLI_AUTH is used.")
  private boolean asksPassword;

  @Option(
      names = "--redis-cacert",
      paramLabel = "FILE",
      description =
          "For rediss://: certificates of the authorities that sign the server's certificate."
              + " Default: those that Java knows")
  private @Nullable Path authorities;

  @Option(
      names = "--redis-verify-hostname",
      description =
          "With --redis-cacert: require the server's host name in its certificate. Without --redis-cacert, it is always required.")
  private boolean verifiesHostname;

  @Option(
      names = "--redis-cert",
      paramLabel = "FILE",
      description = "For rediss://: certificate to present.")
  private @Nullable Path certificate;

  @Option(names = "--redis-key", paramLabel = "FILE", description = "Its private key.")
  private @Nullable Path key;

  @Option(
      names = "--sentinel-master",
      paramLabel = "NAME",
      defaultValue = "",
      description =
          "The address is that of a Sentinel, and its credentials are those of this master.")
  private String sentinelMaster = "";

  @Option(
      names = "--sentinel-password",
      description =
          "With --sentinel-master: the Sentinels' password. Default: REDIS_SENTINEL_AUTH, or none")
  private @Nullable String sentinelPassword;

  /** The server that a URL names, directly or through a Sentinel. */
  Endpoint endpoint(RedisUrl url, Map<String, String> environment) throws IOException {
    ServerAddress address = server(url, environment, MigrationOptions.TIMEOUT);
    return sentinelMaster.isEmpty()
        ? Endpoint.at(address)
        : Endpoint.ofSentinel(
            address,
            sentinelMaster,
            "",
            Objects.requireNonNullElse(
                sentinelPassword, environment.getOrDefault("REDIS_SENTINEL_AUTH", "")));
  }

  /** The server that a URL names, with the password from a prompt, the URL or the environment. */
  private ServerAddress server(RedisUrl url, Map<String, String> environment, Duration timeout)
      throws IOException {
    ServerAddress.Encryption encryption =
        url.isEncrypted()
            ? new ServerAddress.Encryption(
                TlsContexts.client(authorities, certificate, key),
                verifiesHostname || authorities == null)
            : null;
    return new ServerAddress(
        url.host(),
        url.port(),
        url.user(),
        password(url, environment),
        encryption,
        (int) timeout.toMillis());
  }

  @SuppressWarnings("SystemConsoleNull") // newer versions of Java read standard input then
  private String password(RedisUrl url, Map<String, String> environment) throws IOException {
    if (asksPassword) {
      Console console = System.console();
      char[] typed =
          console == null
              ? null
              : console.readPassword("Password of %s:%d: ", url.host(), url.port());
      if (typed == null) {
        throw new IOException("--askpass needs a terminal");
      }
      return new String(typed);
    }
    return url.password().isEmpty()
        ? environment.getOrDefault(PASSWORD_VARIABLE, "")
        : url.password();
  }
}
