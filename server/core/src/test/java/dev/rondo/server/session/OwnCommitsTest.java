package dev.rondo.server.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A reply that is given at once starts the client's next commands inside the release. */
final class OwnCommitsTest {
  private final OwnCommits own = new OwnCommits();
  private final List<String> started = new ArrayList<>();

  @Test
  void commandThatArrivesDuringTheReleaseOvertakesNone() {
    Runnable third = () -> started.add("third");
    own.hold(() -> {
      started.add("first");
      assertThat(own.holdsCommands()).isTrue();
      own.hold(third);
    });
    own.hold(() -> started.add("second"));

    own.release();

    assertThat(started).containsExactly("first", "second", "third");
    assertThat(own.holdsCommands()).isFalse();
  }

  @Test
  void waitThatTheLastCommandBeginsNeedsAReleaseOfItsOwn() {
    own.hold(() -> own.hold(() -> started.add("scan")));

    own.release();
    assertThat(started).isEmpty();
    own.release();

    assertThat(started).containsExactly("scan");
  }
}
