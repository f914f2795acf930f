package dev.rondo.server.tools.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.admin.backup.RestoreTarget.Row;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RestoreConnectionTest {
  @Test
  void countsKeysThatAFailedAttemptWrote() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      CompletableFuture<?> served =
          CompletableFuture.runAsync(
              () -> {
                answer(server, "+OK :1 :0 -TIMEOUT -BUSY ");
                answer(server, "+OK :0 :0 :0 :0 ");
              });
      NodeOptions.Address address = new NodeOptions.Address("127.0.0.1", server.getLocalPort());
      try (RestoreConnection target =
          new RestoreConnection(new NodeOptions(), address, false, Duration.ofMinutes(1))) {
        Row row = new Row(new byte[1], new byte[1]);

        assertThat(target.put(0, Collections.nCopies(4, row))).isEqualTo(2);
      }
      served.get();
    }
  }

  /** Gives the next connection its replies, and waits for its end. */
  private static void answer(ServerSocket server, String replies) {
    try (Socket socket = server.accept()) {
      socket.getOutputStream().write(replies.replace(" ", "\r\n").getBytes(UTF_8));
      socket.getInputStream().readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
