package dev.rondo.server.routing;

import dev.rondo.cluster.keyspace.OtherAttempt;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.ErrorReplies;
import dev.rondo.server.command.Reply;
import dev.rondo.server.command.ReplyTarget;
import dev.rondo.storage.version.HybridClock;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Whether earlier attempts of a client's command may have run on other nodes, and since when. The
 * next node needs to know, see {@link OtherAttempt}.
 */
final class EarlierAttempts {
  /** The approximate clock skew between nodes; see {@code ClusterClock}. */
  private static final long CLOCKS_DIFFER_MILLIS = 5;

  private static final Pattern NOTHING_DONE = Pattern.compile("(CLUSTERDOWN|BUSY|CROSSSLOT) ");

  private final Replica local;
  private volatile long since;

  /**
   * @param local provides the hybrid time
   * @param first the first attempt that may have run; null for none
   */
  EarlierAttempts(Replica local, @Nullable OtherAttempt first) {

    this.local = local;
    this.since = first == null ? 0 : first.since();
  }

  /** The first one that may have run; null for none. */
  @Nullable OtherAttempt attempt() {
    return since == 0 ? null : new OtherAttempt(since, false);
  }

  /** Records that an attempt that began {@code millisAgo} ago may have run. */
  void mayHaveRun(long millisAgo) {
    if (since == 0) {
      since = timeBefore(local, millisAgo);
    }
  }

  /** A hybrid time before anything that another node did in the last {@code millisAgo} ms. */
  static long timeBefore(Replica local, long millisAgo) {
    return HybridClock.plusMillis(local.nextHybridTime(), -(millisAgo + CLOCKS_DIFFER_MILLIS));
  }

  /** The bytes for the next attempt. */
  byte[] request(byte[] first) {
    return since == 0 ? first : ForwardCodec.repeated(first, since);
  }

  /**
   * The call for all attempts. Once one may have run, no error may tell the client that nothing was
   * done.
   */
  RoutedCall guarding(RoutedCall call) {
    ReplyTarget client = call.target();
    ReplyTarget guarded =
        new ReplyTarget() {
          @Override
          public void deliver(Reply reply) {
            client.deliver(reply);
          }

          @Override
          public void deliverFailure(Throwable cause, Reply reply) {
            String error = since == 0 ? "" : ErrorReplies.textOf(cause);
            if (NOTHING_DONE.matcher(error).lookingAt()) {
              CommandException uncertain =
                  new CommandException(
                      "TIMEOUT the command may have run, and could not be repeated");
              client.deliverFailure(uncertain, out -> out.error(Bytes.of(uncertain.reply())));
            } else {
              client.deliverFailure(cause, reply);
            }
          }
        };
    return new RoutedCall(
        call.dispatcher(),
        call.spec(),
        call.arguments(),
        call.session(),
        call.consistency(),
        guarded);
  }
}
