package dev.rondo.server.admin.doctor;

import dev.rondo.cluster.data.undo.RetainedFlush;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A flush that can be undone, and who has sent it.
 *
 * @param command with the client's address; null if the cluster metadata does not have it
 * @param user who has sent it; the same
 * @param isUndone whether an undo of it has finished
 */
public record FlushReport(
    RetainedFlush flush, @Nullable String command, @Nullable String user, boolean isUndone) {
  /** Some flushes, the latest first. */
  public record All(List<FlushReport> flushes) {}

  /** The flush and its sender, as in {@code FLUSHALL from 10.0.0.7:51234 (user default)}. */
  public String origin() {
    return command == null ? "A flush" : "%s (user %s)".formatted(command, user);
  }

  /** The command line that undoes it. */
  public String undoCommand() {
    return "rondo undo-flush --flush " + flush.time();
  }
}
