package dev.rondo.cluster.network.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HandlersTest {
  private sealed interface Example {}

  private record One() implements Example {
    static final Kind<One, FieldReader> KIND = new Kind<>(1, (_, _) -> {}, _ -> new One());
  }

  private record Two() implements Example {
    static final Kind<Two, FieldReader> KIND = new Kind<>(1, (_, _) -> {}, _ -> new Two());
  }

  private record Undeclared() {}

  private final Handlers<Example, String, List<String>> handlers =
      new Handlers<Example, String, List<String>>(Example.class)
          .on(One.class, (from, _, replies) -> replies.add("one of " + from));

  @Test
  void anInterfaceTakesTheMessagesThatAreLeft() {
    handlers.on(Example.class, (_, _, replies) -> replies.add("other")).complete();
    List<String> replies = new ArrayList<>();
    handlers.handle("a", new One(), replies);
    handlers.handle("b", new Two(), replies);
    assertThat(replies).containsExactly("one of a", "other");
  }

  @Test
  void aMissingOrSecondHandlerIsAnError() {
    assertThatThrownBy(handlers::complete).hasMessageMatching("no handler for .*Two]");
    assertThatThrownBy(() -> handlers.on(One.class, (_, _, _) -> {}))
        .hasMessageContaining("two handlers");
  }

  @Test
  void aMissingOrRepeatedNumberIsAnError() {
    assertThat(Two.KIND.number()).isEqualTo(One.KIND.number());
    assertThatThrownBy(() -> new Declarations<>(Example.class))
        .hasMessageContaining("has the number of");
    assertThatThrownBy(() -> new Declarations<>(Undeclared.class))
        .hasMessageContaining("has no number");
  }
}
