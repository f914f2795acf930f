package dev.rondo.cluster.network.netty;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.network.transport.NodeAddress;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NameResolverTest {
  private static final NodeAddress NAME = new NodeAddress("nodes.test", 7);

  private volatile List<String> records = List.of();
  private final NameResolver resolver = new NameResolver(_ -> lookUp());

  private InetAddress[] lookUp() throws UnknownHostException {
    if (records.isEmpty()) {
      throw new UnknownHostException();
    }
    return records.stream()
        .map(NetUtil::createInetAddressFromIpAddressString)
        .toArray(InetAddress[]::new);
  }

  @AfterEach
  void close() {
    resolver.close();
  }

  private List<String> machinesAfter(String... addresses) {
    records = List.of(addresses);
    CompletableFuture<Boolean> resolved = new CompletableFuture<>();
    resolver.resolve(NAME, _ -> resolved.complete(true));
    resolved.join();
    return resolver.machinesOf(NAME).stream().map(NodeAddress::host).toList();
  }

  @Test
  void followsTheMachinesOfANameThatResolvesLate() {
    assertThat(machinesAfter()).containsExactly("nodes.test");
    assertThat(machinesAfter("192.0.2.1", "192.0.2.2")).containsExactly("192.0.2.1", "192.0.2.2");
    assertThat(machinesAfter("192.0.2.3", "192.0.2.2")).containsExactly("192.0.2.3", "192.0.2.2");
  }

  @Test
  void aDualStackHostIsOneMachine() {
    assertThat(machinesAfter("192.0.2.1", "2001:db8::1")).containsExactly("nodes.test");
  }
}
