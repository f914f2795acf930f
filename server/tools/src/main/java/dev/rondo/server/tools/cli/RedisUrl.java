package dev.rondo.server.tools.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An address of Redis as clients write it: {@code redis://user:password@host:port/database}, or
 * {@code rediss://} for TLS. Everything but the host may be missing.
 *
 * <p>In user and password, {@code %40} stands for an {@code @}, and so on. Other characters may
 * also stand for themselves.
 *
 * @param databases the one that is named, or none
 */
record RedisUrl(
    boolean isEncrypted,
    String user,
    String password,
    String host,
    int port,
    List<Integer> databases) {
  private static final int DEFAULT_PORT = 6379;
  private static final int MAX_PORT = 65_535;

  /** The last @ ends the password, which may contain others. */
  private static final Pattern FORM =
      Pattern.compile(
          "redis(s?)://(?:(?<login>.*)@)?(?<host>\\[[0-9a-fA-F:.%]+]|[^:/?#@\\[\\]]+)"
              + "(?::(?<port>\\d{1,5}))?/?(?<database>\\d{0,3})",
          Pattern.DOTALL);

  private static final Pattern ESCAPED = Pattern.compile("%([0-9a-fA-F]{2})");

  static boolean isUrl(String text) {
    return text.contains("://");
  }

  /**
   * Reads an address.
   *
   * @throws IllegalArgumentException if it is invalid; the message never has the password
   */
  static RedisUrl parse(String text) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "an address is redis://USER:PASSWORD@HOST:PORT/DATABASE, or rediss:// for TLS; only HOST"
              + " is necessary");
    }
    String port = parts.group("port");
    int number = port == null ? DEFAULT_PORT : Integer.parseInt(port);
    if (number == 0 || number > MAX_PORT) {
      throw new IllegalArgumentException("there is no port " + port);
    }
    String login = parts.group("login") == null ? "" : parts.group("login");
    int colon = login.indexOf(':');
    String host = parts.group("host");
    String database = parts.group("database");
    return new RedisUrl(
        !parts.group(1).isEmpty(),
        unescaped(colon < 0 ? login : login.substring(0, colon)),
        unescaped(colon < 0 ? "" : login.substring(colon + 1)),
        host.startsWith("[") ? host.substring(1, host.length() - 1) : host,
        number,
        database.isEmpty() ? List.of() : List.of(Integer.parseInt(database)));
  }

  private static String unescaped(String text) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    int from = 0;
    for (Matcher escape = ESCAPED.matcher(text); escape.find(); from = escape.end()) {
      bytes.writeBytes(text.substring(from, escape.start()).getBytes(UTF_8));
      bytes.write(Integer.parseInt(escape.group(1), 16));
    }
    bytes.writeBytes(text.substring(from).getBytes(UTF_8));
    return bytes.toString(UTF_8);
  }
}
