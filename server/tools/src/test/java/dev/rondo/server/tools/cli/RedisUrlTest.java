package dev.rondo.server.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RedisUrlTest {
  @Test
  void onlyTheHostIsNecessary() {
    assertThat(RedisUrl.parse("redis://old"))
        .isEqualTo(new RedisUrl(false, "", "", "old", 6379, List.of()));
    assertThat(RedisUrl.parse("rediss://u:p@[::1]:7000/3"))
        .isEqualTo(new RedisUrl(true, "u", "p", "::1", 7000, List.of(3)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      value = {
        "p%40ss p@ss",
        "p@ss p@ss",
        "a:b/c#d?e a:b/c#d?e",
        "100% 100%",
        "%2541 %41",
        "%C3%A9 \u00e9",
        "a+b a+b",
      })
  void passwordsMayHaveAnyCharacter(String written, String password) {
    RedisUrl url = RedisUrl.parse("redis://:" + written + "@host:1");
    assertThat(url.password()).isEqualTo(password);
    assertThat(url.host()).isEqualTo("host");
    assertThat(url.user()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://host",
        "redis://",
        "redis://secret@",
        "redis://:secret@host:port",
        "redis://:secret@host:0",
        "redis://:secret@host:65536",
        "redis://:secret@host/db",
      })
  void refusesOthersWithoutShowingThePassword(String text) {
    assertThatThrownBy(() -> RedisUrl.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageNotContaining("secret");
  }
}
