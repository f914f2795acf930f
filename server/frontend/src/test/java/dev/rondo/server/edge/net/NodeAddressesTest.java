package dev.rondo.server.edge.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NodeAddressesTest {
  @ParameterizedTest
  @CsvSource({
    "10.0.0.1 192.0.2.1, 10.0.0.1, 10.0.0.1",
    "127.0.0.1 10.0.0.1 192.0.2.1, 10.0.0.1, 127.0.0.1 10.0.0.1",
    "127.0.0.1 192.0.2.1, 127.0.0.1, 127.0.0.1",
    "127.0.0.1 10.0.0.1, 192.0.2.9, 127.0.0.1 10.0.0.1"
  })
  void theBusListensOnlyWhereOtherNodesNeedIt(String bind, String announced, String bus) {
    assertThat(NodeAddresses.ofBus(BindAddress.parse(List.of(bind.split(" "))), announced))
        .map(BindAddress::host)
        .containsExactly(bus.split(" "));
  }
}
