package dev.rondo.server.tools.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplyOutlineTest {
  private final List<String> replies = new ArrayList<>();
  private final ReplyOutline outline = new ReplyOutline(reply -> replies.add(reply.toString()));

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 7, 1000})
  void decodesRepliesInPartsOfAnySize(int size) throws IOException {
    byte[] bytes =
        ("+OK\r\n$-1\r\n$0\r\n\r\n$40\r\n"
                + "\n".repeat(40)
                + "\r\n*3\r\n$1\r\na\r\n*1\r\n+inner\r\n$-1"
                + "\r\n*3\r\n$1\r\na\r\n*1\r\n-ERR inner\r\n$-1\r\n*0\r\n:-12\r\n-OOM full\r\n$2\r\nab")
            .getBytes(UTF_8);
    for (int at = 0; at < bytes.length; at += size) {
      outline.add(Arrays.copyOfRange(bytes, at, at + size), Math.min(size, bytes.length - at));
    }
    assertThat(replies)
        .containsExactly(
            "OK",
            "Nil[]",
            "",
            "\n".repeat(32),
            "3",
            "Failure[message=ERR inner]",
            "0",
            "-12",
            "Failure[message=OOM full]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "HTTP/1.1 400\r\n", "$\r\n", "%1\r\n", "$99999999999\r\n"})
  void refusesOtherProtocols(String text) {
    assertThatThrownBy(() -> outline.add(text.getBytes(UTF_8), text.length()))
        .isInstanceOf(IOException.class);
  }
}
