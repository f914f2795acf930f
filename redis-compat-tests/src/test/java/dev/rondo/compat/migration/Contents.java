package dev.rondo.compat.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RedisUnderTest;
import dev.rondo.compat.support.Reply;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Reads all data of a server with ordinary commands, and nothing of the code under test. */
final class Contents {
  private static final int DATABASES = 16;

  private Contents() {}

  /** Each {@code database/key} with its type, expiry and value. */
  static Map<String, String> of(List<? extends RedisUnderTest> masters) {
    Map<String, String> contents = new TreeMap<>();
    for (RedisUnderTest master : masters) {
      try (RawClient client = RawClient.connect(master.address(), RunningCopy.LIMIT)) {
        for (int database = 0;
            database < DATABASES && !client.call("SELECT", "" + database).isError();
            database++) {
          for (String key : texts(client.call("KEYS", "*")).toList()) {
            String value = valueOf(client, key);
            // a hash whose fields have all expired may still be listed
            if (!value.equals("hash []") && !value.equals("none ")) {
              contents.put(
                  database + "/" + key,
                  value + " until " + client.call("PEXPIRETIME", key).integer());
            }
          }
        }
      }
    }
    return contents;
  }

  private static String valueOf(RawClient client, String key) {
    String type = client.call("TYPE", key).string();
    Object value =
        switch (type) {
          case "none" -> "";
          case "string" -> client.call("GET", key);
          case "list" -> client.call("LRANGE", key, "0", "-1");
          case "set" -> texts(client.call("SMEMBERS", key)).sorted().toList();
          case "zset" -> client.call("ZRANGE", key, "0", "-1", "WITHSCORES");
          case "hash" ->
              texts(client.call("HKEYS", key))
                  .sorted()
                  .map(field ->
                      List.of(
                          field,
                          client.call("HGET", key, field).encode(),
                          client.call("HPEXPIRETIME", key, "FIELDS", "1", field).encode()))
                  .toList();
          case "stream" -> streamOf(client, key);
          default -> throw new AssertionError("unknown type " + type);
        };
    return type + " " + (value instanceof Reply reply ? reply.encode() : value);
  }

  private static String streamOf(RawClient client, String key) {
    StringBuilder stream = new StringBuilder(client.call("XRANGE", key, "-", "+").encode());
    for (Reply group : client.call("XINFO", "GROUPS", key).children()) {
      String name = group.children().get(1).string();
      stream.append(group.encode());
      for (Reply pending : client.call("XPENDING", key, name, "-", "+", "10000").children()) {
        // all but the idle time
        List<Reply> parts = pending.children();
        stream.append(List.of(parts.get(0), parts.get(1), parts.get(3)));
      }
    }
    return stream.toString();
  }

  private static Stream<String> texts(Reply array) {
    assertThat(array.isError()).as("%s", array).isFalse();
    return array.children().stream().map(Reply::string);
  }

  static void assertEqual(Map<String, String> actual, Map<String, String> expected, String what) {
    Set<String> keys = new TreeSet<>(actual.keySet());
    keys.addAll(expected.keySet());
    assertThat(
            keys.stream()
                .filter(key -> !Objects.equals(actual.get(key), expected.get(key)))
                .limit(5)
                .map(key ->
                    "%s is%n%.600s%nand not%n%.600s"
                        .formatted(key, actual.get(key), expected.get(key))))
        .as(what)
        .isEmpty();
    assertThat(expected).as(what).isNotEmpty();
  }
}
