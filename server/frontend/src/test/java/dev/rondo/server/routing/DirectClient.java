package dev.rondo.server.routing;

import dev.rondo.resp.InlineArguments;
import dev.rondo.resp.ReplyBuffer;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.dispatch.Dispatcher;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.session.Session;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Gives command lines to a dispatcher, without a connection. */
final class DirectClient {
  private DirectClient() {}

  /** Runs a line and waits for the reply, as it goes over the wire. */
  static String run(Dispatcher dispatcher, Session client, String line) {
    return encode(start(dispatcher, client, line).orTimeout(60, TimeUnit.SECONDS).join(), client);
  }

  static CompletableFuture<Reply> start(Dispatcher dispatcher, Session client, String line) {
    CompletableFuture<Reply> answer = new CompletableFuture<>();
    dispatcher.dispatch(
        client,
        dispatcher.table().command(InlineArguments.split(Bytes.of(line))),
        reply -> {
          if (!answer.complete(reply)) {
            throw new IllegalStateException("answered twice: " + line);
          }
        });
    return answer;
  }

  static String encode(Reply reply, Session client) {
    ReplyBuffer buffer = ReplyBuffer.pooled();
    reply.writeTo(new ReplyWriter(buffer, client.respVersion()));
    return Bytes.text(buffer.takeBytes());
  }
}
