package dev.rondo.server.admin.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CapacityTest {
  @ParameterizedTest
  @CsvSource({
    // disk, memory, operations: nodes that six nodes, three replicas and a target of 0.7 ask for
    "0.70, 0.10, 0.10, 6",
    "0.10, 0.10, 0.70, 6",
    "0.10, 0.70, 0.10, 6",
    "0.71, 0.10, 0.10, 7",
    "0.95, 0.10, 0.95, 9",
    "0.58, 0.10, 0.10, 5",
    "0.35, 0.10, 0.10, 3",
    "0.00, 0.00, 0.00, 3",
    "1.00, 1.00, 1.00, 9"
  })
  void scarcestResourceDecides(double disk, double memory, double operations, int nodes) {
    assertThat(new Capacity(disk, memory, operations, 0).nodes(6, 3, 0.7)).isEqualTo(nodes);
  }

  @ParameterizedTest
  @CsvSource({"1, 3, 1", "2, 3, 2", "5, 3, 3"})
  void aSmallClusterIsNotAskedToGrowForItsReplicas(int live, int replicas, int nodes) {
    assertThat(new Capacity(0.1, 0.1, 0.1, 0).nodes(live, replicas, 0.7)).isEqualTo(nodes);
  }

  @Test
  void dataNearMaxmemoryNeedsMoreNodes() {
    assertThat(new Capacity(0, 0, 0, 0.87).nodes(4, 3, 0.7)).isEqualTo(5);
  }
}
