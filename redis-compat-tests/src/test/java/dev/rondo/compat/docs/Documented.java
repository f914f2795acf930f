package dev.rondo.compat.docs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.compat.support.Reply;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A command.
 *
 * @param group as COMMAND DOCS calls it
 * @param name lower case; a subcommand's is {@code container|name}
 * @param since the version of Redis
 * @param isContainer whether it is nothing but its subcommands
 */
record Documented(String group, String name, String since, boolean isContainer) {

  /** The commands in a reply of COMMAND DOCS, by their names. */
  static SortedMap<String, Documented> of(Reply docs) {
    SortedMap<String, Documented> all = new TreeMap<>();
    add(docs, all);
    return all;
  }

  private static void add(Reply docs, Map<String, Documented> all) {
    fields(docs)
        .forEach((name, doc) -> {
          Map<String, Reply> about = fields(doc);
          Reply subcommands = about.get("subcommands");
          all.put(
              name,
              new Documented(
                  text(about, "group"), name, text(about, "since"), subcommands != null));
          if (subcommands != null) {
            add(subcommands, all);
          }
        });
  }

  private static Map<String, Reply> fields(Reply map) {
    Map<String, Reply> fields = new HashMap<>();
    List<Reply> pairs = map.children();
    for (int i = 0; i + 1 < pairs.size(); i += 2) {
      fields.put(pairs.get(i).string(), pairs.get(i + 1));
    }
    return fields;
  }

  private static String text(Map<String, Reply> about, String field) {
    Reply value = about.get(field);
    if (value == null) {
      throw new IllegalStateException("COMMAND DOCS without " + field);
    }
    return value.string();
  }

  /** The commands of Redis, as {@code redis-commands.txt} lists them. */
  static SortedMap<String, Documented> ofRedis() {
    SortedMap<String, Documented> all = new TreeMap<>();
    lines("redis-commands.txt")
        .map(line -> line.split(" ", -1))
        .forEach(row -> all.put(row[1], new Documented(row[0], row[1], row[2], false)));
    return all;
  }

  /** The lines of a resource that are no comments. */
  static Stream<String> lines(String resource) {
    try (InputStream in = Documented.class.getResourceAsStream(resource)) {
      if (in == null) {
        throw new IllegalStateException("missing: " + resource);
      }
      return new String(in.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
