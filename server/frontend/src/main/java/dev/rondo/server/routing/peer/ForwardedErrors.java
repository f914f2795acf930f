package dev.rondo.server.routing.peer;

import dev.rondo.cluster.network.transport.FieldWriter;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.storage.WriteOutcome;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An error reply with its {@link WriteOutcome}, as it travels between nodes: {@code
 * server/FORWARD.md}. Pure.
 */
public final class ForwardedErrors {
  // The status bytes. No RESP begins with them, and no other transaction reply uses them.
  static final int NOT_APPLIED = 3;
  static final int UNKNOWN = 4;

  private static final String END_OF_LINE = "\r\n";

  private ForwardedErrors() {}

  /** Encodes an error reply with its outcome. */
  public static byte[] encode(byte[] reply, WriteOutcome outcome) {
    return new FieldWriter().u8(statusOf(outcome)).raw(reply).done();
  }

  /** The RESP in the answer to a command. */
  public static byte[] replyIn(byte[] answer) {
    return hasOutcome(answer) ? Arrays.copyOfRange(answer, 1, answer.length) : answer;
  }

  /** The failure in the answer to a command; null if its reply is no error. */
  public static @Nullable CommandException failureIn(byte[] answer) {
    byte[] reply = replyIn(answer);
    if (!isError(reply)) {
      return null;
    }
    String line = Bytes.text(reply);
    return failureOf(answer[0], line.substring(1, line.length() - END_OF_LINE.length()));
  }

  /** Whether RESP is an error reply. */
  public static boolean isError(byte[] reply) {
    return reply.length > 0 && reply[0] == '-';
  }

  private static boolean hasOutcome(byte[] answer) {
    return answer.length > 0 && (answer[0] == NOT_APPLIED || answer[0] == UNKNOWN);
  }

  static int statusOf(WriteOutcome outcome) {
    return outcome == WriteOutcome.NOT_APPLIED ? NOT_APPLIED : UNKNOWN;
  }

  static CommandException failureOf(int status, String error) {
    return new CommandException(
        error, status == NOT_APPLIED ? WriteOutcome.NOT_APPLIED : WriteOutcome.UNKNOWN);
  }
}
