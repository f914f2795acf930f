package dev.rondo.server.routing;

import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.dispatch.CommandObserver;
import dev.rondo.server.command.table.CommandSpec;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Records the names of completed commands, and the errors of rejected ones. */
final class RecordingObserver implements CommandObserver {
  final List<String> rejected = new CopyOnWriteArrayList<>();
  final List<String> completed = new CopyOnWriteArrayList<>();

  @Override
  public void completed(Invocation call, long elapsedNanos, @Nullable String error) {
    completed.add(call.spec().name());
  }

  @Override
  public void errorReplied(String error) {}

  @Override
  public void rejected(@Nullable CommandSpec spec, String error) {
    rejected.add(error);
  }

  @Override
  public void lookedUp(boolean found) {}
}
