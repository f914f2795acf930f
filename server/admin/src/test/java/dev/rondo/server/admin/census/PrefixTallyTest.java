package dev.rondo.server.admin.census;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.rondo.server.admin.census.Prefixes.Count;
import dev.rondo.server.admin.census.Prefixes.Group;
import dev.rondo.server.json.Json;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PrefixTallyTest {
  private final PrefixTally tally = new PrefixTally();
  private final Random random = new Random(1);

  private void add(String key) {
    tally.add(new Key(0, key.getBytes(UTF_8)), 10, true, false);
  }

  private List<String> ids() {
    byte[] bytes = new byte[18];
    random.nextBytes(bytes);
    return List.of(
        HexFormat.of().formatHex(bytes),
        Base64.getUrlEncoder().encodeToString(bytes),
        new UUID(random.nextLong(), random.nextLong()).toString(),
        letters(20));
  }

  private String letters(int length) {
    return new String(random.ints(length, 'a', 'z' + 1).toArray(), 0, length);
  }

  private List<String> prefixes() {
    return tally.shown().stream().map(Group::prefix).toList();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "sess:",
        "s:",
        "PHPREDIS_SESSION:",
        "spring:session:sessions:expires:",
        ":1:django.contrib.sessions.",
        "laravel_database_",
        "app2:userSessions::",
        "{bull}:mail:"
      })
  void findsThePrefixOfSessionsWithAnyKindOfId(String prefix) {
    for (int i = 0; i < 1000; i++) {
      ids().forEach(id -> add(prefix + id));
    }

    assertThat(prefixes()).containsExactly(prefix);
  }

  @Test
  void anIdThatManyKeysShareIsNoPrefix() {
    for (String id : ids()) {
      for (int field = 0; field < 50; field++) {
        add("sess:" + id + ":field:" + field);
        add("cart:{" + id + "}:" + field);
        add(id + ":field:" + field);
      }
    }

    assertThat(prefixes()).containsExactlyInAnyOrder("", "cart:", "sess:");
  }

  @Test
  void rareWordsAndNamesAreNoPrefixes() {
    add("token:secret:1");
    for (int i = 0; i <= PrefixTally.MAX_SHOWN_BRANCHES; i++) {
      String name = letters(8);
      List.of("a", "b", "c").forEach(field -> add("user:" + name + ":" + field));
    }

    assertThat(prefixes()).containsExactly("user:", "");
  }

  @Test
  void limitsThePrefixesAndLosesNoKey() {
    for (int i = 0; i < 3 * PrefixTally.MAX_PREFIXES; i++) {
      add("sess:" + i);
      add(letters(8) + ":" + letters(8) + ":" + letters(8) + ":" + i);
      add("sess:" + letters(8) + ":" + letters(8) + ":" + "abc:".repeat(10));
    }

    assertThat(tally.reported()).hasSizeLessThanOrEqualTo(PrefixTally.MAX_PREFIXES + 1);
    assertThat(tally.shown())
        .extracting(Group::prefix, group -> group.all().keys())
        .containsExactly(
            tuple("sess:", 6L * PrefixTally.MAX_PREFIXES),
            tuple("", 3L * PrefixTally.MAX_PREFIXES));
  }

  @Test
  void eachKeyCountsOnceInItsLongestPrefix() {
    for (String key : List.of("app:cart:1", "app:cart:2", "app:version")) {
      tally.add(new Key(2, key.getBytes(UTF_8)), 100, key.endsWith("1"), key.endsWith("2"));
    }

    assertThat(Json.of(new Prefixes(tally.reported(), 7, 9, 50)))
        .isEqualTo(
            """
            {"groups":[{"database":2,"words":["app:","cart:"],\
            "small":{"keys":1,"bytes":100,"without-ttl":0},"large":{"keys":1,"bytes":100,"without-ttl":1}},\
            {"database":2,"words":["app:"],\
            "small":{"keys":1,"bytes":100,"without-ttl":1},"large":{"keys":0,"bytes":0,"without-ttl":0}}],\
            "slots":7,"own-slots":9,"age-millis":50}\
            """);
  }

  @Test
  void countInProgressExtrapolatesOnlySmallKeys() {
    Group group = new Group(0, List.of("shop:"), new Count(1, 20, 0), new Count(1, 1_000_000, 1));
    Prefixes node = new Prefixes(List.of(group), Slots.COUNT / 20, Slots.COUNT / 2, 0);

    assertThat(ClusterKeys.of(List.of(node, node), _ -> true).rows())
        .containsExactly(
            new ClusterKeys.Row(
                0, "shop:", new Count(22, 2_000_400, 2), new Count(4, 2_000_040, 2), 2));
  }
}
