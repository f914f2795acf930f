package dev.rondo.cluster.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.model.SettlingModel.Condition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SettlingModelTest {
  @Test
  void deletedElementsNeverOutlastAPurge() {
    assertThat(Search.of(new SettlingModel(2, null)).counterexample()).isEmpty();
  }

  @Test
  @Tag("slow")
  void deletedElementsNeverOutlastAPurgeInLargerBounds() {
    assertThat(Search.of(new SettlingModel(3, null)).counterexample()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(Condition.class)
  void needsEachCondition(Condition condition) {
    assertThat(Search.of(new SettlingModel(2, condition)).counterexample()).isNotEmpty();
  }
}
