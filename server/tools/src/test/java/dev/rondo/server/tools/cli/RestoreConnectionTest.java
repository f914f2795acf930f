package dev.rondo.server.tools.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RestoreConnectionTest {
  @Test
  void countsKeysThatAFailedAttemptWrote() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      CompletableFuture<?> served =
          CompletableFuture.runAsync(() -> {
            answer(server, "+PONG +info :1 :0 -TIMEOUT -BUSY :0 :0 ");
          });
      ServerAddress address =
          new ServerAddress("127.0.0.1", server.getLocalPort(), "", "", null, 60_000);
      try (RestoreConnection target =
          new RestoreConnection(address, RestoreConnection.Mode.MERGE, null, _ -> {})) {
        for (byte name = 0; name < 4; name++) {
          target.put(new Key(0, new byte[] {name}), new byte[1]);
        }

        assertThat(target.drain()).isEqualTo(2);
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
