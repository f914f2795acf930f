package dev.rondo.server.redis.syntax;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ArgumentsTest {
  private static final String SYNTAX = "ERR syntax error";

  private static Arguments of(String line) {
    return new Arguments(
        Arrays.stream(("name " + line).split(" "))
            .map(word -> word.getBytes(StandardCharsets.ISO_8859_1))
            .toArray(byte[][]::new),
        1);
  }

  @Test
  void advancesOnlyOverWhatMatches() {
    Arguments in = of("limit 1 days");

    assertThat(in.take("LIMITS")).isFalse();
    assertThat(in.take("LIMIT", 3)).isFalse();
    assertThat(in.take(TimeUnit.values())).isNull();
    assertThat(in.take("LIMIT", 2)).isTrue();
    assertThat(in.nextLong()).isOne();
    assertThat(in.take(TimeUnit.values())).isEqualTo(TimeUnit.DAYS);
    assertThat(in.take("LIMIT")).isFalse();
  }

  @Test
  void takesFlagsUpToTheFirstOtherArgument() {
    Arguments in = of("ch NX ch 1 XX");

    assertThat(in.takeFlags("NX", "XX", "CH")).containsExactlyInAnyOrder("NX", "CH");
    assertThat(in.position()).isEqualTo(4);
  }

  @Test
  void skipsNoFurtherThanTheEnd() {
    Arguments in = of("a b");

    assertThat(in.skip(5)).isOne();
    assertThat(in.rest()).isEmpty();
  }

  @Test
  void missingAndUnknownArgumentsAreSyntaxErrors() {
    assertThatThrownBy(() -> of("").next()).hasMessage(SYNTAX);
    assertThatThrownBy(() -> of("a").next(1L << 32)).hasMessage(SYNTAX);
    assertThatThrownBy(() -> of("up").nextIs("LEFT", "RIGHT")).hasMessage(SYNTAX);
    assertThatThrownBy(() -> of("replace replace").takeLast("REPLACE")).hasMessage(SYNTAX);
  }
}
