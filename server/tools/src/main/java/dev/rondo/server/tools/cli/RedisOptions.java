package dev.rondo.server.tools.cli;

import dev.rondo.server.edge.tls.TlsContexts;
import dev.rondo.server.redis.reply.ServerAddress;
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
          "Prompts for the password of the redis:// URL. Otherwise, a URL without a"
              + " password uses the environment variable REDISCLI_AUTH.")
  private boolean asksPassword;

  @Option(
      names = "--redis-cacert",
      paramLabel = "FILE",
      description = "CA certificates for verifying a rediss:// server. Default: Java's trust store")
  private @Nullable Path authorities;

  @Option(
      names = "--redis-verify-hostname",
      description =
          "Verifies that the server's certificate has its host name, even with"
              + " --redis-cacert. Without --redis-cacert, the host name is always verified.")
  private boolean verifiesHostname;

  @Option(
      names = "--redis-cert",
      paramLabel = "FILE",
      description = "Client certificate for a rediss:// server.")
  private @Nullable Path certificate;

  @Option(
      names = "--redis-key",
      paramLabel = "FILE",
      description = "Private key of the certificate in --redis-cert.")
  private @Nullable Path key;

  @Option(
      names = "--sentinel-master",
      paramLabel = "NAME",
      defaultValue = "",
      description =
          "Treats the URL as a Sentinel, and uses the master with this name. The"
              + " credentials in the URL are those of the master.")
  private String sentinelMaster = "";

  @Option(
      names = "--sentinel-password",
      paramLabel = "PASSWORD",
      description =
          "Password of the Sentinels, used with --sentinel-master. Default:"
              + " REDIS_SENTINEL_AUTH, or none")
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
