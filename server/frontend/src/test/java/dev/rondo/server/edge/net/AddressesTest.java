package dev.rondo.server.edge.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

final class AddressesTest {
  private static String textOf(String hex) throws UnknownHostException {
    return Addresses.text(
        new InetSocketAddress(
            Inet6Address.getByAddress(null, HexFormat.of().parseHex(hex), -1), 1));
  }

  @Test
  void ipv4ClientOfADualStackSocketHasItsIpv4Address() throws UnknownHostException {
    assertThat(textOf("00000000000000000000ffffc0000201")).isEqualTo("192.0.2.1:1");
    assertThat(textOf("20010db8000000000000ffffc0000201")).isEqualTo("[2001:db8::ffff:c000:201]:1");
    assertThat(textOf("00000000000000000000000000000001")).isEqualTo("[::1]:1");
  }
}
