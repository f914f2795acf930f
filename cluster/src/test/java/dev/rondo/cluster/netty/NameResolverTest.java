package dev.rondo.cluster.netty;

import io.netty.util.NetUtil;
import org.junit.jupiter.api.AfterEach;
import java.util.concurrent.CompletableFuture;
import java.util.List;
import java.net.UnknownHostException;
import java.net.InetAddress;
import dev.rondo.cluster.transport.NodeAddress;
import org.junit.jupiter.api.Test;
import static org.assertj.core.api.Assertions.assertThat;
class NameResolverTest {
private static final NodeAddress NAME = new NodeAddress("nodes.test", 7);

private volatile List<String> records = List.of();
private final NameResolver resolver = new NameResolver(host -> lookUp());

private InetAddress[] lookUp() throws UnknownHostException {
if (records.isEmpty()) { throw new UnknownHostException(); }
return records.stream().map(NetUtil::createInetAddressFromIpAddressString).toArray(InetAddress[]::new); }

@AfterEach void close() { resolver.close(); }

private List<String> machinesAfter(String... addresses) {
records = List.of(addresses);
CompletableFuture<Boolean> resolved = new CompletableFuture<>();
resolver.resolve(NAME, found -> resolved.complete(true));
resolved.join();
return resolver.machinesOf(NAME).stream().map(NodeAddress::host).toList(); }

@Test void followsTheMachinesOfANameThatResolvesLate() {
assertThat(machinesAfter()).containsExactly("nodes.test");
assertThat(machinesAfter("192.0.2.1", "192.0.2.2")).containsExactly("192.0.2.1", "192.0.2.2");
assertThat(machinesAfter("192.0.2.3", "192.0.2.2")).containsExactly("192.0.2.3", "192.0.2.2"); }

@Test void aDualStackHostIsOneMachine() { assertThat(machinesAfter("192.0.2.1", "2001:db8::1")).containsExactly("nodes.test"); }
}
