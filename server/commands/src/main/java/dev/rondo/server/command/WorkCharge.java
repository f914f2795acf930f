package dev.rondo.server.command;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.resp.ReplyBuffer;
import dev.rondo.server.command.dispatch.RequestCost;
import dev.rondo.server.session.Charge;
import dev.rondo.server.session.ClientMemory;
import dev.rondo.storage.entry.ArrayElements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.entry.WorkMemory;
import java.lang.ScopedValue.CallableOp;
import org.jspecify.annotations.Nullable;

/**
 * Charges what the work of one call gathers to the {@link ClientMemory}, until the call has its
 * outcome. One thread at a time runs the work, but another one may {@link #end} it, after a
 * timeout. {@code WorkMemoryTest} runs the largest work that the constants admit.
 */
public final class WorkCharge implements WorkMemory {
  /** Work runs on few threads, so this much need not be counted. */
  public static final long UNCOUNTED_BYTES = 256 << 10;

  /** An element's array header, its record, and its place in a list or tree. */
  private static final long ELEMENT_BYTES = 96;

  /** An edit, its entries in the new pages of two trees, and its part of the delta. */
  private static final long EDIT_BYTES = 384;

  /** In a cluster also the edit's form in messages, and the same edit on a replica. */
  private static final long CLUSTER_EDIT_BYTES = 768;

  /** An edit's bytes are in the edit, in the delta, and in two trees, or an old and a new page. */
  private static final long EDIT_COPIES = 4;

  /** A row that is written whole exists before, afterwards, and in the log. */
  private static final long ROW_COPIES = 3;

  /** In a cluster it is also in a message, and in its frame. */
  private static final long CLUSTER_ROW_COPIES = 5;

  private static final int FEW_ARGUMENTS = 32;
  private static final long SMALL_BYTES = 8 << 10;

  private final Invocation call;
  private long resultBytes;
  private long editBytes;

  /** A copy of the charge's size, for the thread of the work. */
  private long reservedBytes;

  @GuardedBy("this")
  private @Nullable Charge charge;

  @GuardedBy("this")
  private boolean isEnded;

  WorkCharge(Invocation call) {
    this.call = call;
  }

  /** Runs work whose charge ends when it returns. */
  public static <T> T during(Invocation call, CallableOp<T, RuntimeException> work) {
    WorkCharge charge = new WorkCharge(call);
    try {
      return charge.run(work);
    } finally {
      charge.end();
    }
  }

  /** The update with its memory charged. */
  public <T extends @Nullable Object> Update<T> charging(Update<T> update) {
    return Update.describedAs(
        update,
        (current, nowMillis) ->
            isSmall(current)
                ? update.apply(current, nowMillis)
                : run(() -> withRow(current, update.apply(current, nowMillis))));
  }

  /** Counts the value that a change replaces or writes again. A tree keeps most of its pages. */
  private <T extends @Nullable Object> Change<T> withRow(
      @Nullable Entry current, Change<T> change) {
    if (current != null
        && !(change.effect() instanceof Change.Keep)
        && (current.elements() instanceof SingleElement
            || current.elements() instanceof ArrayElements)) {
      long bytes = current.elements().weightBytes();
      // an edit is logged and sent without the other elements
      if (Change.keepsExpiry(change.effect()) && !(change.effect() instanceof Change.Edit)) {
        addWritten(bytes);
      } else {
        addValue(bytes);
      }
    }
    return change;
  }

  /** Whether a short request meets a small value, as for a session. It need not be counted. */
  private boolean isSmall(@Nullable Entry current) {
    return call.argumentCount() <= FEW_ARGUMENTS
        && call.requestBytes() <= SMALL_BYTES
        && (current == null || current.elements().weightBytes() <= SMALL_BYTES);
  }

  /** The transaction with its memory charged. */
  public <T extends @Nullable Object> Transaction<T> charging(Transaction<T> work) {
    return new Transaction<>() {
      @Override
      public T run(View view) {
        return WorkCharge.this.run(() -> work.run(view));
      }

      @Override
      public boolean isRestartable() {
        return work.isRestartable();
      }
    };
  }

  /** Work may run again, and then the result of the earlier run is garbage. */
  private <T extends @Nullable Object> T run(CallableOp<T, RuntimeException> work) {
    if (reservedBytes > 0) {
      reservedBytes = reserve(0);
    }
    resultBytes = 0;
    editBytes = 0;
    return ScopedValue.where(OF_THREAD, this).call(work);
  }

  @Override
  public void addValue(long length) {
    // a reply copies short strings, and refers to long ones
    resultBytes += length < ReplyBuffer.LARGE_BYTES ? 2 * length : memory().bytesOfArray(length);
    count();
  }

  @Override
  public void addWritten(long length) {
    resultBytes += (isInCluster() ? CLUSTER_ROW_COPIES : ROW_COPIES) * length;
    count();
  }

  @Override
  public void addElements(long count, int length) {
    resultBytes += count * ELEMENT_BYTES;
    addValue(count * length);
  }

  @Override
  public void addEdit(int length) {
    editBytes += (isInCluster() ? CLUSTER_EDIT_BYTES : EDIT_BYTES) + EDIT_COPIES * length;
    count();
  }

  private void count() {
    long bytes = resultBytes + editBytes;
    if (bytes > Math.max(UNCOUNTED_BYTES, reservedBytes)) {
      reservedBytes = reserve(bytes + UNCOUNTED_BYTES);
    }
  }

  /** Changes the charge to this size, and returns it. */
  private synchronized long reserve(long bytes) {
    if (charge == null) {
      charge = memory().forRequests();
    }
    if (bytes < reservedBytes) {
      charge.release(reservedBytes - bytes);
    } else if (isEnded || !charge.tryReserve(bytes - reservedBytes)) {
      throw refusal(bytes);
    }
    return bytes;
  }

  /** Only the client's node knows what its other requests and its MULTI hold. */
  private CommandException refusal(long bytes) {
    long requestBytes =
        Math.max(
            call.session().connection().requestBytes(),
            new RequestCost(memory(), isInCluster()).of(call.command(), call.session().database()));
    long earlierBytes =
        call.keyspace() instanceof EnclosingTransaction multi ? multi.heldBytes() : 0;
    // in a cluster, the rows that the result was made from are charged, too
    long rowBytes = isInCluster() ? resultBytes : 0;
    return CommandException.limit(
        memory().refusalOfRequest(requestBytes + earlierBytes + rowBytes + bytes));
  }

  /** What the result of the last run holds until its reply is written. */
  long resultBytes() {
    return resultBytes;
  }

  /** What the edits of the last run hold until they are committed. */
  long editBytes() {
    return editBytes;
  }

  /** Releases the charge. Work that still runs fails when it needs more. */
  synchronized void end() {
    isEnded = true;
    if (charge != null) {
      charge.close();
    }
  }

  private boolean isInCluster() {
    return !call.context().keyspace().isLocal();
  }

  private ClientMemory memory() {
    return call.session().connection().memory();
  }
}
