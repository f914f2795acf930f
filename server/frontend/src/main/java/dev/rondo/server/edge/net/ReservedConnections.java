package dev.rondo.server.edge.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.concurrent.Future;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits the command-line tool beyond {@code maxclients}. The tool asks for that by beginning with
 * an empty request, which a node with room ignores, as Redis does. It must log in like any client.
 *
 * <p>New connections displace the oldest, so idle ones cannot use up the reserve. Thread-safe.
 */
final class ReservedConnections {
  private static final Logger LOG = LoggerFactory.getLogger(ReservedConnections.class);

  static final int MAX_ADMITTED = 16;
  static final int MAX_UNDECIDED = 64;

  private static final byte[] EMPTY_REQUEST = {'*', '0', '\r', '\n'};

  // Both are guarded by this: only displace and remove use their contents.
  private final Set<Applicant> undecided = new LinkedHashSet<>();
  private final Set<Channel> admitted = new LinkedHashSet<>();

  /**
   * Waits for the first bytes of a connection, and then runs {@code admit} or {@code refuse} on its
   * event loop.
   *
   * @param admit adds the handler that gets the further bytes
   */
  void screen(Channel channel, long patienceMillis, Runnable admit, Runnable refuse) {
    Applicant applicant = new Applicant(channel, admit, refuse);
    channel.pipeline().addLast(applicant);
    Future<?> timeout =
        channel.eventLoop().schedule(applicant::refuse, patienceMillis, TimeUnit.MILLISECONDS);
    displace(undecided, applicant, MAX_UNDECIDED)
        .ifPresent(oldest -> oldest.channel.eventLoop().execute(oldest::refuse));
    channel
        .closeFuture()
        .addListener(_ -> {
          timeout.cancel(false);
          applicant.refuse();
          remove(admitted, channel);
        });
  }

  /** Adds a member, and removes and returns the oldest if there are too many. */
  private synchronized <T> Optional<T> displace(Set<T> members, T newest, int max) {
    members.add(newest);
    if (members.size() <= max) {
      return Optional.empty();
    }
    T oldest = members.iterator().next();
    members.remove(oldest);
    return Optional.of(oldest);
  }

  private synchronized <T> void remove(Set<T> members, T member) {
    members.remove(member);
  }

  private final class Applicant extends ByteToMessageDecoder {
    private final Channel channel;
    private final Runnable admit;
    private final Runnable refuse;
    private boolean isDecided;

    Applicant(Channel channel, Runnable admit, Runnable refuse) {
      this.channel = channel;
      this.admit = admit;
      this.refuse = refuse;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      if (isDecided) {
        in.skipBytes(in.readableBytes());
      } else if (in.readableBytes() >= EMPTY_REQUEST.length) {
        byte[] first = new byte[EMPTY_REQUEST.length];
        in.readBytes(first);
        if (Arrays.equals(first, EMPTY_REQUEST)) {
          decide(admit);
          displace(admitted, channel, MAX_ADMITTED)
              .ifPresent(oldest -> {
                var _ = oldest.close();
              });
          context.pipeline().remove(this);
        } else {
          refuse();
        }
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      LOG.debug("a connection beyond maxclients broke: {}", cause.toString());
      var _ = channel.close();
    }

    void refuse() {
      decide(refuse);
    }

    private void decide(Runnable outcome) {
      if (!isDecided) {
        isDecided = true;
        remove(undecided, this);
        outcome.run();
      }
    }
  }
}
