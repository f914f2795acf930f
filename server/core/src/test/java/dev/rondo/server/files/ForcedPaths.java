package dev.rondo.server.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/** Finds out which files and directories a task forces to the disk: the JVM records each. */
public final class ForcedPaths {
  private static final String EVENT = "jdk.FileForce";

  private ForcedPaths() {}

  /** What is recorded. */
  @FunctionalInterface
  public interface Task {
    void run() throws IOException;
  }

  /** The absolute paths that a task forces on this thread, in order. */
  public static List<Path> of(Task task) throws IOException {
    Path events = Files.createTempFile("forced", ".jfr");
    try (Recording recording = new Recording()) {
      recording.enable(EVENT).withoutThreshold();
      recording.start();
      task.run();
      recording.stop();
      recording.dump(events);
      return RecordingFile.readAllEvents(events).stream()
          .filter(event -> event.getEventType().getName().equals(EVENT))
          .filter(event -> event.getThread().getJavaThreadId() == Thread.currentThread().threadId())
          .sorted(Comparator.comparing(RecordedEvent::getStartTime))
          .map(event -> Path.of(event.getString("path")).toAbsolutePath())
          .toList();
    } finally {
      Files.delete(events);
    }
  }
}
