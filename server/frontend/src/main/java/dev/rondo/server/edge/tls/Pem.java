package dev.rondo.server.edge.tls;

import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A block of a PEM file (RFC 7468). A file may have certificates, keys and comments in any order.
 *
 * @param label what follows BEGIN
 * @param body the headers, if there are any, and the bytes in Base64
 */
record Pem(String label, String body) {
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);
  private static final Pattern HEADER = Pattern.compile("([A-Za-z-]+):\\h*(\\S+)");

  /** The blocks of a file, in their order. */
  static List<Pem> blocks(String file) {
    return BLOCK.matcher(file).results().map(it -> new Pem(it.group(1), it.group(2))).toList();
  }

  /** The value of a header; null when the block has none of that name. */
  @Nullable String header(String name) {
    Matcher headers = HEADER.matcher(body);
    while (headers.find()) {
      if (headers.group(1).equals(name)) {
        return headers.group(2);
      }
    }
    return null;
  }

  /**
   * The decoded content.
   *
   * @throws IllegalArgumentException when it is not Base64
   */
  byte[] bytes() {
    return Base64.getMimeDecoder().decode(HEADER.matcher(body).replaceAll(""));
  }

  /** Only the label: the body may be a private key. */
  @Override
  public String toString() {
    return label;
  }
}
