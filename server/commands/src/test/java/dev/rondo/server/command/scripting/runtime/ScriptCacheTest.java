package dev.rondo.server.command.scripting.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ScriptCacheTest {
  private final ScriptCache cache = new ScriptCache(() -> {});

  private Script of(String text) {
    return cache.of(text.getBytes(UTF_8));
  }

  @Test
  void aKnownScriptIsFoundByItsTextAndNotByItsLength() {
    Script known = of("return 1");
    cache.evaluated(known);
    assertThat(of("return 1")).isSameAs(known);
    assertThat(of("return 2").sha()).isNotEqualTo(known.sha());
    cache.clear();
    assertThat(of("return 1")).isNotSameAs(known);
  }
}
