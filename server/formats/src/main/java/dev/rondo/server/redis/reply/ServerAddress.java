package dev.rondo.server.redis.reply;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * Where a server is, and how to log in there.
 *
 * @param user empty for the default user
 * @param password empty for none
 * @param encryption null for none
 * @param timeoutMillis for connecting, and for each wait for the server
 */
public record ServerAddress(
    String host,
    int port,
    String user,
    String password,
    @Nullable Encryption encryption,
    int timeoutMillis) {
  /**
   * TLS.
   *
   * @param checksName whether the certificate must have the host's name. It must if any public
   *     authority is trusted; nodes of Rondo are known by their own authority
   */
  public record Encryption(SSLContext context, boolean checksName) {
    public SSLParameters parameters() {
      SSLParameters parameters = context.getDefaultSSLParameters();
      if (checksName) {
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
      }
      return parameters;
    }

    public SSLEngine engine(String host, int port) {
      SSLEngine engine = context.createSSLEngine(host, port);
      engine.setUseClientMode(true);
      engine.setSSLParameters(parameters());
      return engine;
    }
  }

  /** Another server of the same cluster. */
  public ServerAddress at(String otherHost, int otherPort) {
    return new ServerAddress(otherHost, otherPort, user, password, encryption, timeoutMillis);
  }

  public ServerAddress withTimeout(int millis) {
    return new ServerAddress(host, port, user, password, encryption, millis);
  }

  /** Without the password. */
  @Override
  public String toString() {
    return host.indexOf(':') < 0 ? host + ":" + port : "[" + host + "]:" + port;
  }
}
