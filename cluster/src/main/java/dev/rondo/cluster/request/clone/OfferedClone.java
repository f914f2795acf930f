package dev.rondo.cluster.request.clone;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.replication.CloneOffer;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.ClonedRanges;
import dev.rondo.storage.entry.ElementRange;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.RangeLimits;
import dev.rondo.storage.version.Dot;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The clone of a large collection that no node stores yet. Each range is made from the original
 * when the first replica asks for it, and kept for a while, because the others ask for the same.
 * Thread-safe.
 */
final class OfferedClone implements CloneOffer.RangeReading {

  private static final Logger LOG = LoggerFactory.getLogger(OfferedClone.class);

  private final Replica local;
  private final CloneOffer.RangeReading original;
  private final ClonedRanges ranges;
  private final long event;

  /** The open reads, and one more until it is closed. */
  private final AtomicInteger users = new AtomicInteger(1);

  /** The latest answers by their encoded questions, the oldest first. */
  @GuardedBy("itself")
  private final Map<ByteBuffer, CompletableFuture<List<ElementRange>>> answers =
      new LinkedHashMap<>();

  private volatile Runnable afterLastRead = () -> {};

  /**
   * @param version of the clone, which this node has made
   */
  OfferedClone(Replica local, CloneOffer.RangeReading original, Entry version) {
    this.local = local;
    this.original = original;
    this.event = version.version().latest();
    long actor = local.writes().actors().cloning();
    this.ranges =
        new ClonedRanges(
            version.type(),
            new Dot(
                actor,
                version.version().clock().counterOf(actor),
                version.elements().latestHybridTime()));
  }

  /** The hybrid time of the write that made it. */
  long event() {
    return event;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // identity is meant
  public void read(List<ElementRange> asked, Completion<List<ElementRange>> done) {
    ByteBuffer question = ByteBuffer.wrap(ElementRange.encode(asked));
    CompletableFuture<List<ElementRange>> own = new CompletableFuture<>();
    CompletableFuture<List<ElementRange>> answer = share(question, own);
    var _ =
        answer
            .handle((answered, cause) -> {
              if (cause == null) {
                done.success(answered);
              } else {
                done.failure(cause);
              }
              return true;
            })
            .exceptionally(bug -> {
              LOG.error("a range of a clone could not be delivered", bug);
              return false;
            });
    if (answer == own) {
      make(
          asked,
          Completions.of(
              made -> {
                forgetIfLarge(question, made);
                own.complete(made);
              },
              own::completeExceptionally));
    }
  }

  /** The answer that another replica has asked for, or else the given one. */
  private CompletableFuture<List<ElementRange>> share(
      ByteBuffer question, CompletableFuture<List<ElementRange>> own) {
    RangeLimits limits = local.encoding().rangeLimits();
    synchronized (answers) {
      if (answers.size() > limits.memoryBytes() / limits.stepBytes()) {
        answers.remove(answers.keySet().iterator().next());
      }
      return answers.merge(
          question, own, (earlier, next) -> earlier.isCompletedExceptionally() ? next : earlier);
    }
  }

  /** An element is never divided, so an answer may be far larger than a step. */
  private void forgetIfLarge(ByteBuffer question, List<ElementRange> answer) {
    if (answer.stream().mapToLong(ElementRange::sizeBytes).sum()
        > 2L * local.encoding().rangeLimits().stepBytes()) {
      synchronized (answers) {
        answers.remove(question);
      }
    }
  }

  private void make(List<ElementRange> asked, Completion<List<ElementRange>> done) {
    if (users.getAndUpdate(count -> count == 0 ? 0 : count + 1) == 0) {
      done.failure(ClusterException.unavailable("the clone is not offered any more"));
      return;
    }
    original.read(
        ClonedRanges.ofOriginal(asked),
        Completions.after(
            this::release,
            Completions.then(
                done, answer -> local.keyspace().execute(() -> ranges.ofCopy(answer), done))));
  }

  /** Ends the offer, and continues when no read uses the original any more. */
  void close(Runnable next) {
    afterLastRead = next;
    release();
  }

  private void release() {
    if (users.decrementAndGet() == 0) {
      afterLastRead.run();
    }
  }
}
