package dev.rondo.server.routing;

import dev.rondo.cluster.ClusterException;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.replies.StreamTarget;
import dev.rondo.server.routing.peer.ForwardReplyCodec;
import dev.rondo.server.routing.peer.ReplyPart;
import dev.rondo.storage.Completion;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The long replies that this node sends to the clients of other nodes, one part per request.
 * Thread-safe.
 */
final class LongReplies {

  /** The maximum number of unfinished replies; each retains a snapshot. */
  static final int MAX_WAITING = 256;

  /** How long a client may stop reading a long reply before the reply is abandoned. */
  static final long IDLE_MILLIS = 120_000;

  private final InstantSource clock;
  private final LongSupplier numbers;
  private final Map<Long, Waiting> waiting = new ConcurrentHashMap<>();

  private record Waiting(Target target, Consumer<Boolean> next, long sinceMillis) {}

  /**
   * @param numbers supplies part numbers that are unique even across restarts
   */
  LongReplies(InstantSource clock, LongSupplier numbers) {
    this.clock = clock;
    this.numbers = numbers;
  }

  /**
   * Creates the target to which a command writes its long reply.
   *
   * @param done receives the first part
   */
  StreamTarget target(Function<Reply, byte[]> encoder, Completion<byte[]> done) {
    return new Target(encoder, done);
  }

  /** Continues a reply, or ends it if its number is negated. */
  void next(long number, Completion<byte[]> done) {
    Waiting reply = waiting.remove(Math.abs(number));
    if (reply == null) {
      done.failure(ClusterException.unavailable("the reply was abandoned"));
    } else if (number < 0) {
      reply.next().accept(false);
      done.success(new byte[0]);
    } else {
      reply.target().done = done;
      reply.next().accept(true);
    }
  }

  /** Ends the replies that clients have stopped reading; called periodically. */
  void tick() {
    long now = clock.millis();
    waiting.forEach((number, reply) -> {
      if (now - reply.sinceMillis() > IDLE_MILLIS && waiting.remove(number, reply)) {
        reply.next().accept(false);
      }
    });
  }

  private final class Target implements StreamTarget {
    private final Function<Reply, byte[]> encoder;

    /** Completes the request that is waiting for a part. */
    private volatile Completion<byte[]> done;

    private boolean isBegun;

    Target(Function<Reply, byte[]> encoder, Completion<byte[]> done) {
      this.encoder = encoder;
      this.done = done;
    }

    @Override
    public void deliverPart(Reply part, Consumer<Boolean> next) {
      if (!isBegun && waiting.size() >= MAX_WAITING) {
        next.accept(false);
        abort(ClusterException.overloaded("too many long replies are being sent"));
        return;
      }
      isBegun = true;
      long number = numbers.getAsLong();
      waiting.put(number, new Waiting(this, next, clock.millis()));
      send(number, part);
    }

    @Override
    public void deliver(Reply reply) {
      send(ReplyPart.END, reply);
    }

    @Override
    public void abort(Throwable cause) {
      done.failure(cause);
    }

    private void send(long next, Reply part) {
      done.success(ForwardReplyCodec.part(new ReplyPart(next, encoder.apply(part))));
    }
  }
}
