package dev.rondo.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TcpProxyTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  @Test
  void dropsTheBytesOfACutLinkAndPassesTheOthers() throws Exception {

    try (ServerSocket server = new ServerSocket(0, 0, LOOPBACK);
        TcpProxy links = new TcpProxy()) {
      int proxy = links.forward(0, server.getLocalPort());
      try (Socket a = greet(proxy, 'a');
          Socket ofA = server.accept();
          Socket b = greet(proxy, 'b');
          Socket ofB = server.accept()) {
        assertThat(ofA.getInputStream().read()).isEqualTo('a');
        assertThat(ofB.getInputStream().read()).isEqualTo('b');
        CountDownLatch dropped = new CountDownLatch(2);
        links.cut(link -> {
          if (link.greetsWith("a")) {
            dropped.countDown();
          }
          return link.greetsWith("a");
        });
        a.getOutputStream().write('x');
        ofA.getOutputStream().write('y');
        dropped.await();
        ofB.getOutputStream().write('z');
        assertThat(b.getInputStream().read()).isEqualTo('z');

        links.cut(_ -> false);
        a.getOutputStream().write('1');
        ofA.getOutputStream().write('2');
        assertThat(ofA.getInputStream().read()).isEqualTo('1');
        assertThat(a.getInputStream().read()).isEqualTo('2');
      }
    }
  }

  @Test
  void anOutageClosesOnlyAsManyConnectionsAsItShould() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 0, LOOPBACK);
        TcpProxy links = new TcpProxy()) {
      int proxy = links.forward(0, server.getLocalPort());
      links.failAfter(0, 1);
      try (Socket first = greet(proxy, 'a')) {
        assertThat(first.getInputStream().read()).isEqualTo(-1);
      }
      try (Socket _ = greet(proxy, 'b');
          Socket accepted = server.accept()) {
        assertThat(accepted.getInputStream().read()).isEqualTo('b');
      }
      assertThat(links.brokenConnections()).isOne();
      assertThat(links.uploadedBytes()).isEqualTo(2);
    }
  }

  private static Socket greet(int port, char greeting) throws IOException {
    Socket socket = new Socket(LOOPBACK, port);
    socket.getOutputStream().write(greeting);
    return socket;
  }
}
