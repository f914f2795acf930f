package dev.rondo.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.command.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads borrow long values from their event loop, whose next read must not reach a reply. */
class BorrowedValuesTest {
  private static final int OFFSET = 1_000_000;
  private static final String OWN = "o".repeat(1000);
  private static final String OTHER = "x".repeat(3000);

  /** A sparse string is small enough to be borrowed, and long enough to be sent in parts. */
  @Test
  void replyInPartsHasNoBytesOfALaterRead(@TempDir Path directory) throws IOException {
    try (LocalNode node = new LocalNode(directory).start();
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.port)) {
      node.send("SETRANGE sparse " + OFFSET + " " + OWN);
      node.send("SET other " + OTHER);

      socket.setSoTimeout(60_000);
      socket.getOutputStream().write(Bytes.of("GET sparse\r\nGET other\r\nQUIT\r\n"));
      String replies = Bytes.text(socket.getInputStream().readAllBytes());

      assertThat(replies.replace("\0", ""))
          .isEqualTo("$1001000\r\n" + OWN + "\r\n$3000\r\n" + OTHER + "\r\n+OK\r\n");
    }
  }
}
