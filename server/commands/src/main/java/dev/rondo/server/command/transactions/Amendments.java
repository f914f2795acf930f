package dev.rondo.server.command.transactions;

import dev.rondo.cluster.Lists;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.resp.RespVersion;
import dev.rondo.server.command.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * The replies of a MULTI that are known only after its commit: how many clients of other nodes a
 * PUBLISH has reached. One thread at a time adds them, and any thread completes them.
 */
final class Amendments {
  private final Map<Integer, CompletableFuture<Integer>> numbers = new TreeMap<>();

  /** Returns the receiver of the number that replaces the reply to a command. */
  IntConsumer add(int command) {
    CompletableFuture<Integer> number = new CompletableFuture<>();
    numbers.put(command, number);
    return number::complete;
  }

  /** Waits for all numbers, and puts them into the replies. */
  void apply(QueuedTransaction.Replies replies, Consumer<QueuedTransaction.Replies> done) {
    var _ =
        CompletableFuture.allOf(numbers.values().toArray(CompletableFuture<?>[]::new))
            .thenRun(() -> {
              List<byte[]> each = new ArrayList<>(replies.split());
              numbers.forEach(
                  (command, number) -> each.set(command, Bytes.of(":" + number.join() + "\r\n")));
              each.forEach(new ReplyWriter(replies.buffer(), RespVersion.RESP2)::encoded);
              done.accept(
                  new QueuedTransaction.Replies(
                      replies.buffer(), Lists.map(each, reply -> (long) reply.length)));
            });
  }
}
