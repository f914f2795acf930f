package dev.rondo.server.edge.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.resp.ReplyBuffer;
import dev.rondo.server.acl.Account;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.routing.RecordingConnection;
import dev.rondo.server.session.Session;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Where messages that are no replies stand among the replies. */
final class ReplyQueueTest {
  private final Session session =
      new Session(1, new RecordingConnection(new ArrayList<>()), 0, Account.unrestricted());
  private final ReplyQueue queue =
      new ReplyQueue(() -> new ReplyBuffer(UnpooledByteBufAllocator.DEFAULT), session);

  private static Reply text(String text) {
    return out -> out.simple(text);
  }

  private static ReplyQueue.Place place() {
    return new ReplyQueue.Place();
  }

  private List<String> written() {
    ReplyQueue.Chunk chunk = queue.take();
    String bytes = Bytes.text(chunk.buffer().takeBytes());
    chunk.release();
    return bytes.lines().toList();
  }

  @AfterEach
  void release() {
    queue.release();
  }

  @Test
  void pushOvertakesPendingReplies() {
    ReplyQueue.Place place = place();
    queue.reserve(place, false);
    queue.push(text("push"));
    queue.give(place, text("reply"));
    assertThat(written()).containsExactly("+push", "+reply");
  }

  @Test
  void pushBehindRepliesWaitsForPendingOnes() {
    ReplyQueue.Place first = place();
    queue.reserve(first, false);
    queue.give(text("second"), false);
    queue.pushBehindReplies(text("push"));
    queue.give(text("third"), false);
    assertThat(queue.readableBytes()).isZero();
    queue.give(first, text("first"));
    assertThat(written()).containsExactly("+first", "+second", "+push", "+third");
    queue.pushBehindReplies(text("another"));
    assertThat(written()).containsExactly("+another");
    assertThat(queue.pending()).isZero();
  }

  @Test
  void aClientThatWaitsInACommandIsPushedAtOnce() {
    ReplyQueue.Place waits = place();
    queue.reserve(waits, false);
    session.blocked(true);
    queue.pushBehindReplies(text("push"));
    session.blocked(false);
    queue.give(waits, text("popped"));
    assertThat(written()).containsExactly("+push", "+popped");
  }

  @Test
  void messageFollowsTheLateConfirmationOfItsSubscription() {
    ReplyQueue.Place place = place();
    queue.reserve(place, true);
    session.subscriptions().awaitsConfirmation(true);
    queue.push(text("message"));
    place.unmute();
    queue.give(place, text("subscribed"));
    assertThat(written()).containsExactly("+subscribed", "+message");
  }
}
