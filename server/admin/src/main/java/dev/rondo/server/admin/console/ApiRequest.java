package dev.rondo.server.admin.console;

import static java.net.HttpURLConnection.HTTP_BAD_REQUEST;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsExchange;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * What the console needs of a request.
 *
 * @param host the header of that name
 * @param token of a login; empty for none. It is no cookie, because browsers send those to all
 *     ports of a host
 * @param fields of the query, or of a posted form
 */
record ApiRequest(
    InetSocketAddress from,
    boolean isEncrypted,
    String host,
    String token,
    Map<String, String> fields) {
  private static final int MAX_FORM_BYTES = 8192;

  static ApiRequest of(HttpExchange exchange) throws IOException {
    String form = Objects.requireNonNullElse(exchange.getRequestURI().getRawQuery(), "");
    if (exchange.getRequestMethod().equals("POST")) {
      form = new String(exchange.getRequestBody().readNBytes(MAX_FORM_BYTES), UTF_8);
    }
    return new ApiRequest(
        exchange.getRemoteAddress(),
        exchange instanceof HttpsExchange,
        header(exchange, "Host"),
        header(exchange, "Rondo-Token"),
        fields(form));
  }

  private static String header(HttpExchange exchange, String name) {
    return Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst(name), "");
  }

  private static Map<String, String> fields(String form) {
    Map<String, String> fields = new HashMap<>();
    for (String field : form.split("&", -1)) {
      int equals = field.indexOf('=');
      try {
        if (equals > 0) {
          fields.put(
              field.substring(0, equals), URLDecoder.decode(field.substring(equals + 1), UTF_8));
        }
      } catch (IllegalArgumentException _) {
        throw new HttpError(HTTP_BAD_REQUEST, "The request cannot be decoded.");
      }
    }
    return fields;
  }

  String address() {
    return from.getAddress().getHostAddress() + ":" + from.getPort();
  }

  String text(String field) {
    return fields.getOrDefault(field, "");
  }

  /** A number from 0 to a maximum; 0 if the field is missing. */
  long number(String field, long max) {
    String digits = "0" + text(field);
    if (!digits.matches("[0-9]{1,18}") || Long.parseLong(digits) > max) {
      throw new HttpError(
          HTTP_BAD_REQUEST, "The field %s must be a number from 0 to %d.".formatted(field, max));
    }
    return Long.parseLong(digits);
  }

  /** Without the fields, which may have a password. */
  @Override
  public String toString() {
    return "addr=" + address() + " name=console";
  }
}
