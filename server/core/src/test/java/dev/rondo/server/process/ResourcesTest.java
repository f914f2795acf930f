package dev.rondo.server.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ResourcesTest {
  @Test
  void closesEverythingOnceInReverseOrderDespiteFailures() {
    List<String> closed = new ArrayList<>();
    Resources resources = new Resources();
    resources.add("store", closed::add);
    resources.add(
        "bus",
        name -> {
          throw new IllegalStateException(name);
        });
    resources.add("listener", closed::add);

    assertThatThrownBy(resources::close).hasMessage("bus");
    resources.close();

    assertThat(closed).containsExactly("listener", "store");
  }
}
