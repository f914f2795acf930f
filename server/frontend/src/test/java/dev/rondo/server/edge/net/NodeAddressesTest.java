package dev.rondo.server.edge.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigSources;
import java.net.BindException;
import java.util.List;
import org.junit.jupiter.api.Test;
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

  /** Protected mode refuses a client that connects to the machine's network address. */
  @Test
  void aClusterThatAdmitsOnlyLocalClientsSendsThemToLoopback() throws BindException {
    Config config =
        ConfigSources.ofFlags("--cluster-enabled", "yes", "--seeds", "127.0.0.1:6379").resolve();

    assertThat(NodeAddresses.of(config).client().host()).isEqualTo("127.0.0.1");
  }
}
