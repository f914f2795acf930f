package dev.rondo.server.admin.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.json.Json;
import dev.rondo.server.json.JsonReader;
import dev.rondo.storage.RandomSeed;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class KeyTextTest {
  @Test
  void showsWhatWouldBeInvisible() {
    assertThat(KeyText.of("é <b>\\\n".getBytes(UTF_8))).isEqualTo("é <b>\\\\\\x0a");
    assertThat(KeyText.of(Character.toString(0x202e).getBytes(UTF_8))).isEqualTo("\\xe2\\x80\\xae");
    assertThat(KeyText.of(new byte[] {'a', -1})).isEqualTo("a\\xff");
    assertThat(KeyText.parse("a\\b\\x4")).isEqualTo("a\\b\\x4".getBytes(UTF_8));
  }

  @Test
  void everyKeySurvivesItsTextAndJson() {
    byte[] letters = {'\\', 'x', '4', '"', 0, (byte) 0xc3, (byte) 0xa9, (byte) 0xc2, (byte) 0xa0};
    SplittableRandom random = new SplittableRandom(RandomSeed.get());
    for (int i = 0; i < 5000; i++) {
      byte[] key = new byte[random.nextInt(7)];
      for (int at = 0; at < key.length; at++) {
        key[at] = letters[random.nextInt(letters.length)];
      }
      String json = Json.of(new Activity.HotKey(0, KeyText.of(key), 1));

      assertThat(KeyText.parse(JsonReader.read(json, Activity.HotKey.class).key()))
          .as(json)
          .isEqualTo(key);
    }
  }
}
