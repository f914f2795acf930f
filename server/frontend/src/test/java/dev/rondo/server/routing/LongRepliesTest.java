package dev.rondo.server.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.async.Completions;
import dev.rondo.server.command.CommandHarness;
import dev.rondo.storage.Completion;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LongRepliesTest {

  private final CommandHarness.SettableClock clock = new CommandHarness.SettableClock();
  private final LongReplies replies = new LongReplies(clock, new AtomicLong()::incrementAndGet);
  private final List<Boolean> continued = new ArrayList<>();
  private final List<Throwable> failures = new ArrayList<>();
  private final Completion<byte[]> done = Completions.of(_ -> {}, failures::add);

  private void begin() {
    replies.target(_ -> new byte[0], done).deliverPart(_ -> {}, continued::add);
  }

  @Test
  void replyThatIsNotReadReleasesItsSnapshot() {
    begin();
    begin();
    replies.next(1, done);
    clock.advanceMillis(LongReplies.IDLE_MILLIS + 1);
    replies.tick();
    replies.next(2, done);

    assertThat(continued).containsExactly(true, false);
    assertThat(failures)
        .extracting(Throwable::getMessage)
        .containsExactly("the reply was abandoned");
  }

  @Test
  void replyOfADisconnectedClientEndsAtOnce() {
    begin();
    replies.next(-1, done);

    assertThat(continued).containsExactly(false);
    assertThat(failures).isEmpty();
  }

  @Test
  void repliesAreLimited() {
    for (int i = 0; i <= LongReplies.MAX_WAITING; i++) {
      begin();
    }

    assertThat(continued).containsExactly(false);
    assertThat(failures).hasSize(1);
  }
}
