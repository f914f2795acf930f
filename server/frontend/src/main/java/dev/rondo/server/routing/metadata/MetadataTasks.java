package dev.rondo.server.routing.metadata;

import dev.rondo.cluster.ClusterException;
import dev.rondo.server.metadata.Items;
import dev.rondo.server.metadata.Metadata;
import dev.rondo.server.routing.peer.RequestHandlers;
import dev.rondo.storage.Completion;
import java.io.UncheckedIOException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Encodes and merges metadata outside the event loops, because it may be large. */
record MetadataTasks(Metadata metadata, Executor background) {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataTasks.class);

  /** Completes with an empty reply when the items are in effect. */
  void merge(Supplier<Items> decoder, long joins, Completion<byte[]> done) {
    run(
        () -> {
          Items theirs = decoder.get();
          try {
            if (!theirs.isEmpty() && !metadata.merge(theirs, joins)) {
              throw ClusterException.unavailable("this node is entering another cluster");
            }
          } catch (UncheckedIOException e) {
            LOG.warn("received metadata is in effect, but is not saved yet: {}", e.getMessage());
          }
          return RequestHandlers.NOTHING;
        },
        done);
  }

  <T> void run(Supplier<T> task, Completion<T> done) {
    try {
      background.execute(() -> {
        T result;
        try {
          result = task.get();
        } catch (ClusterException e) {
          done.failure(e);
          return;
        } catch (RuntimeException e) {
          LOG.warn("metadata could not be exchanged", e);
          done.failure(e);
          return;
        }
        done.success(result);
      });
    } catch (RejectedExecutionException e) {
      done.failure(e);
    }
  }
}
