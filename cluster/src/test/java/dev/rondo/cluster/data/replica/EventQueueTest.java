package dev.rondo.cluster.data.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class EventQueueTest {
  private final EventQueue queue = new EventQueue();
  private final List<String> published = new ArrayList<>();

  @Test
  void aFailedPublicationHarmsNoOther() {
    queue.add(() -> {
      throw new RejectedExecutionException("the subscriber's event loop has stopped");
    });
    queue.add(() -> published.add("set"));
    queue.publish();
    assertThat(published).containsExactly("set");
  }

  @Test
  void removedEventsAreNotPublished() {
    Runnable undone = () -> published.add("append");
    queue.add(() -> published.add("set"));
    queue.add(undone);
    queue.add(() -> published.add("del"));
    queue.remove(undone);
    queue.publish();
    assertThat(published).containsExactly("set", "del");
  }
}
