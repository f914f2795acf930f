package dev.rondo.server.tools.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.redis.reply.RedisValue;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Decodes the shortened replies of a {@link ConnectionLoop}. It skips values without looking at
 * them; Netty's decoder would take as much CPU time as the server under test.
 */
final class ReplyOutline {
  private static final int MAX_LINE_BYTES = 256;
  private static final int MAX_DIGITS = 19;

  private final Consumer<RedisValue> replies;
  private final byte[] line = new byte[MAX_LINE_BYTES];
  private int lineLength;

  /** What is left of the current string, with its end of line. */
  private long stringBytes;

  private byte[] beginning = {};
  private int kept;
  private long missingValues;
  private RedisValue reply = new RedisValue.Nil();

  ReplyOutline(Consumer<RedisValue> replies) {
    this.replies = replies;
  }

  /** Takes the next bytes, and passes on the replies that they complete. */
  void add(byte[] bytes, int length) throws IOException {
    for (int at = 0; at < length; ) {
      if (stringBytes > 0) {
        int part = (int) Math.min(stringBytes, length - at);
        int wanted = Math.min(part, beginning.length - kept);
        System.arraycopy(bytes, at, beginning, kept, wanted);
        kept += wanted;
        stringBytes -= part;
        at += part;
      } else if (bytes[at++] == '\n') {
        endLine();
      } else {
        if (lineLength < MAX_LINE_BYTES) {
          line[lineLength++] = bytes[at - 1];
        }
        continue;
      }
      if (stringBytes == 0 && --missingValues == 0) {
        replies.accept(reply);
      }
    }
  }

  private void endLine() throws IOException {
    require(lineLength >= 2);
    byte kind = line[0];
    long number = kind == '+' || kind == '-' ? 0 : number();
    if (missingValues == 0) {
      missingValues = 1;
      reply = valueOf(kind, number);
    } else if (kind == '-') {
      reply = valueOf(kind, number);
    }
    missingValues += kind == '*' ? Math.max(0, number) : 0;
    stringBytes = kind == '$' && number >= 0 ? number + 2 : 0;
    lineLength = 0;
  }

  private RedisValue valueOf(byte kind, long number) {
    if (kind == '+') {
      return new RedisValue.Text(Arrays.copyOfRange(line, 1, lineLength - 1));
    } else if (kind == '-') {
      return new RedisValue.Failure(new String(line, 1, lineLength - 2, UTF_8));
    } else if (kind != '$') {
      return new RedisValue.Whole(number);
    } else if (number < 0) {
      return new RedisValue.Nil();
    }
    beginning = new byte[(int) Math.min(number, ConnectionLoop.KEPT_BYTES)];
    kept = 0;
    return new RedisValue.Text(beginning);
  }

  private long number() throws IOException {
    int first = line[1] == '-' ? 2 : 1;
    int end = lineLength - 1;
    require(first < end && end - first <= MAX_DIGITS);
    long number = 0;
    for (int i = first; i < end; i++) {
      require(line[i] >= '0' && line[i] <= '9');
      number = 10 * number + line[i] - '0';
    }
    require(line[0] == ':' || ((line[0] == '$' || line[0] == '*') && number == (int) number));
    return first == 1 ? number : -number;
  }

  private static void require(boolean isValid) throws IOException {
    if (!isValid) {
      throw new IOException("this is not a reply in Redis's protocol");
    }
  }
}
