package dev.rondo.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.server.command.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads borrow long values from their event loop, whose next read must not reach a reply. */
class BorrowedValuesTest {
  private static final int OFFSET = 1_000_000;
  private static final String OWN = "o".repeat(1000);
  private static final String OTHER = "x".repeat(3000);

  /** A sparse string is small enough to be borrowed, and long enough to be sent in parts. */
  @Test
  void replyInPartsHasNoBytesOfALaterRead(@TempDir Path directory) throws IOException {
    try (LocalNode node = new LocalNode(directory).start()) {
      node.send("SETRANGE sparse " + OFFSET + " " + OWN);
      node.send("SET other " + OTHER);

      assertThat(pipeline(node, "GET sparse", "GET other").replace("\0", ""))
          .isEqualTo("$1001000\r\n" + OWN + "\r\n" + bulk(OTHER));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "KEA"})
  void touchRepliesWithItsOwnValueAndKeepsIt(String events, @TempDir Path directory)
      throws IOException {
    try (LocalNode node = new LocalNode(directory).start()) {
      node.send("CONFIG SET notify-keyspace-events \"" + events + "\"");
      node.send("SET own " + OWN);
      node.send("SET other " + OTHER);

      assertThat(
              pipeline(
                  node,
                  "GETEX own EXAT 9999999999",
                  "GETEX other EX 9",
                  "EXPIRETIME own",
                  "GETEX own PERSIST",
                  "GETDEL other",
                  "GET own",
                  "TTL own",
                  "GETDEL other"))
          .isEqualTo(
              bulk(OWN)
                  + bulk(OTHER)
                  + ":9999999999\r\n"
                  + bulk(OWN)
                  + bulk(OTHER)
                  + bulk(OWN)
                  + ":-1\r\n$-1\r\n");
    }
  }

  private static String pipeline(LocalNode node, String... commands) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.port)) {
      socket.setSoTimeout(60_000);
      socket.getOutputStream().write(Bytes.of(String.join("\r\n", commands) + "\r\nQUIT\r\n"));
      return Bytes.text(socket.getInputStream().readAllBytes()).replaceFirst("\\+OK\r\n$", "");
    }
  }

  private static String bulk(String value) {
    return "$" + value.length() + "\r\n" + value + "\r\n";
  }
}
