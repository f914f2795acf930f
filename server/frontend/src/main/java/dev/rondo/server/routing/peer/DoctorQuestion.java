package dev.rondo.server.routing.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.request.forward.Forwarder;
import dev.rondo.resp.RespVersion;
import dev.rondo.server.command.CommandException;
import dev.rondo.storage.Completion;
import java.util.List;
import java.util.stream.Stream;

/** Sends DOCTOR NODE to another node, once. */
public final class DoctorQuestion {
  private static final ForwardRequest.Caller DOCTOR =
      new ForwardRequest.Caller(
          0, RespVersion.RESP2, Consistency.ONE, "doctor", "doctor:0", "", 0, false);
  private static final String LINE_END = "\r\n";

  private DoctorQuestion() {}

  /**
   * Asks a node of this release.
   *
   * @param words the topic and its arguments
   * @param done receives the answer's JSON
   */
  public static void send(
      Forwarder forwarder, NodeId node, List<String> words, Completion<String> done) {
    byte[][] command =
        Stream.concat(Stream.of("DOCTOR", "NODE"), words.stream())
            .map(word -> word.getBytes(UTF_8))
            .toArray(byte[][]::new);
    forwarder.forward(
        node,
        ForwardCodec.encode(new ForwardRequest.Command(DOCTOR, command)),
        Completions.then(
            done, reply -> received(new String(ForwardedErrors.replyIn(reply), UTF_8), done)));
  }

  private static void received(String reply, Completion<String> done) {
    if (reply.startsWith("$")) {
      done.success(reply.substring(reply.indexOf(LINE_END)).strip());
    } else {
      done.failure(CommandException.refusal(reply.strip()));
    }
  }
}
