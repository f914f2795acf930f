package dev.rondo.server.tools.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.key.Key;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class DirtyKeysTest {
  private final DirtyKeys changes = new DirtyKeys(1_000);

  private static Key key(String name) {
    return new Key(0, name.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void givesEachKeyOnceInTheOrderOfItsFirstChange() {
    changes.addAll(List.of(key("b"), key("a"), key("b"), key("c")));

    assertThat(changes.take(2)).containsExactly(key("b"), key("a"));
    changes.add(key("b"));
    assertThat(changes.take(9)).containsExactly(key("c"), key("b"));
    assertThat(changes.isEmpty()).isTrue();
  }

  @Test
  void tooManyKeysAreEverything() {
    for (int i = 0; i < 100; i++) {
      changes.add(key("key:" + i));
    }

    assertThat(changes.size()).isZero();
    assertThat(changes.takeEverything()).isTrue();
    assertThat(changes.takeEverything()).isFalse();
    changes.add(key("later"));
    assertThat(changes.take(9)).containsExactly(key("later"));
  }
}
