package dev.rondo.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class FeatureTest {
  /** Every node has such a feature, so the code for its absence must go with it. */
  @Test
  void noFeatureOutlivesTheReleaseThatLacksIt() {
    assertThat(Feature.values()).noneMatch(feature -> feature.isIn(ClusterVersion.PREVIOUS));
    assertThat(ClusterVersion.PREVIOUS).isEqualTo(ClusterVersion.CURRENT - 1);
  }
}
