package dev.rondo.server.edge.tls;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import javax.net.ssl.SSLParameters;

/**
 * Turns the names that OpenSSL has for ciphers, which Redis's settings use, into those of Java.
 * ECDHE-RSA-AES128-GCM-SHA256 is TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256.
 */
final class Ciphers {
  /** OpenSSL keywords that select all of Java's default ciphers. */
  private static final Set<String> ALL = Set.of("ALL", "DEFAULT", "HIGH");

  private Ciphers() {}

  /**
   * The ciphers that two settings allow.
   *
   * @param upTo12 for TLS 1.2; empty for all
   * @param from13 for TLS 1.3; empty for all
   * @param known what Java supports and uses by default
   * @throws IOException naming the unknown cipher
   */
  static List<String> choose(String upTo12, String from13, SSLParameters known) throws IOException {
    List<String> of13 = new ArrayList<>();
    List<String> of12 = new ArrayList<>();
    for (String name : known.getCipherSuites()) {
      if (name.contains("_WITH_")) {
        of12.add(name);
      } else if (name.startsWith("TLS_AES") || name.startsWith("TLS_CHACHA")) {
        of13.add(name);
      }
    }
    Set<String> chosen = new LinkedHashSet<>(choose(from13, of13));
    chosen.addAll(choose(upTo12, of12));
    return List.copyOf(chosen);
  }

  private static Set<String> choose(String words, List<String> known) throws IOException {
    Set<String> chosen = new LinkedHashSet<>();
    Set<String> excluded = new LinkedHashSet<>();
    boolean any = false;
    for (String word : words.trim().split("[:, ]+", -1)) {
      if (word.isEmpty() || word.startsWith("@")) {
        continue;
      }
      if (word.startsWith("!") || word.startsWith("-")) {
        // a class such as !aNULL or !MD5 names ciphers that Java does not use
        excluded.add(word.substring(1).toUpperCase(Locale.ROOT));
        continue;
      }
      any = true;
      if (ALL.contains(word.toUpperCase(Locale.ROOT))) {
        chosen.addAll(known);
      } else {
        chosen.add(find(word, known));
      }
    }
    if (!any) {
      chosen.addAll(known);
    }
    chosen.removeIf(name -> excluded.contains(openSslName(name)) || excluded.contains(name));
    return chosen;
  }

  private static String find(String word, List<String> known) throws IOException {
    return known.stream()
        .filter(name -> name.equalsIgnoreCase(word) || openSslName(name).equalsIgnoreCase(word))
        .findFirst()
        .orElseThrow(() ->
            new IOException(
                "'%s' is not a supported cipher; there are %s"
                    .formatted(
                        word,
                        String.join(" ", known.stream().map(Ciphers::openSslName).toList()))));
  }

  static String openSslName(String javaName) {
    if (!javaName.contains("_WITH_")) {
      return javaName;
    }
    return javaName
        .replaceFirst("^TLS_", "")
        .replaceFirst("^RSA_WITH_", "")
        .replace("_WITH_", "_")
        .replace("AES_", "AES")
        .replaceFirst("(AES\\d+)_CBC_", "$1_")
        .replaceFirst("CHACHA20_POLY1305_SHA256", "CHACHA20_POLY1305")
        .replace('_', '-');
  }
}
