package dev.rondo.server.admin.status;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.admin.doctor.Prefixes;
import dev.rondo.server.admin.doctor.Prefixes.Group;
import dev.rondo.server.json.Json;
import dev.rondo.storage.key.Key;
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
    tally.add(new Key(0, key.getBytes(UTF_8)), 10, true, 1);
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
    return tally.result(0, 0).groups().stream().map(Group::prefix).toList();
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
    for (int i = 0; i <= PrefixTally.MAX_BRANCHES; i++) {
      String name = letters(8);
      List.of("a", "b", "c").forEach(field -> add("user:" + name + ":" + field));
    }

    assertThat(prefixes()).containsExactly("user:", "");
  }

  @Test
  void limitsTheGroupsAndLosesNoKey() {
    for (int i = 0; i < 500; i++) {
      String name = letters(8);
      List.of("a", "b", "c").forEach(field -> add(name + ":" + field));
    }

    assertThat(prefixes()).hasSize(PrefixTally.MAX_GROUPS + 1);
    assertThat(tally.result(0, 0).groups().stream().mapToLong(Group::keys).sum()).isEqualTo(1500);
  }

  @Test
  void eachKeyCountsOnceInItsLongestPrefix() {
    for (String key : List.of("app:cart:1", "app:cart:2", "app:cart:3", "app:version")) {
      tally.add(new Key(2, key.getBytes(UTF_8)), 100, key.endsWith("1"), 10);
    }
    Prefixes own = tally.result(45, 3900);

    assertThat(Json.of(own))
        .isEqualTo(
            """
            {"groups":[{"database":2,"prefix":"app:cart:","keys":30,"bytes":3000,"without-ttl":20},\
            {"database":2,"prefix":"app:","keys":10,"bytes":1000,"without-ttl":10}],\
            "sampled":4,"keys":45,"bytes":3900,"unseen-keys":5,"unseen-bytes":0}\
            """);
    assertThat(Prefixes.ofCluster(List.of(own, own), 2, _ -> true).groups())
        .isEqualTo(own.groups());
  }
}
