package dev.rondo.cluster.movement;

import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.replication.ReplicaService;
import dev.rondo.cluster.transport.Inbox.ReplyTo;
import dev.rondo.cluster.transport.Message;
import dev.rondo.cluster.transport.Message.ReadKind;
import dev.rondo.cluster.transport.Message.Status;
import dev.rondo.storage.Completion;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.store.ScanPage;
import dev.rondo.storage.store.Store;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends this node's rows of some slots to another node, page by page. Keeps no state between two
 * pages. Thread-safe.
 */
public final class SlotSender {
  private static final Logger LOG = LoggerFactory.getLogger(SlotSender.class);

  /** The most rows of one page; most rows are smaller than a page. */
  private static final int MAX_ROWS = 512;

  private final Store store;
  private final Replica local;

  /**
   * @param store finds the rows
   * @param local reads them
   */
  public SlotSender(Store store, Replica local) {
    this.store = store;
    this.local = local;
  }

  /** Answers a request for a page. */
  public void pull(Message.FetchRows pull, ReplyTo replyTo) {
    store.scanSlots(
        pull.firstSlot(),
        pull.lastSlot(),
        pull.cursor(),
        MAX_ROWS,
        new Completion<>() {
          @Override
          public void success(ScanPage page) {
            if (store.isWhole(pull.firstSlot(), pull.lastSlot())) {
              new Filling(pull, page, replyTo).next();
            } else {
              refuse(pull, replyTo);
            }
          }

          @Override
          public void failure(Throwable cause) {
            fail(pull, cause, replyTo);
          }
        });
  }

  private static void fail(Message.FetchRows pull, Throwable cause, ReplyTo replyTo) {
    LOG.warn(
        "slots {} to {} cannot be sent: a row cannot be read",
        pull.firstSlot(),
        pull.lastSlot(),
        cause);
    refuse(pull, replyTo);
  }

  /** The receiver then asks other replicas. */
  private static void refuse(Message.FetchRows pull, ReplyTo replyTo) {
    replyTo.send(new Message.FetchRowsReply(pull.id(), Status.FAILED, ScanPage.END, new byte[0]));
  }

  /** A page that is being filled, row by row. */
  private final class Filling {
    private final Message.FetchRows pull;
    private final ReplyTo replyTo;
    private final List<ScanPage.Row> rows;
    private final long endCursor;
    private final RowPage filled;
    private int at;

    Filling(Message.FetchRows pull, ScanPage page, ReplyTo replyTo) {
      this.pull = pull;
      this.replyTo = replyTo;
      this.rows = page.rows();
      this.endCursor = page.nextCursor();
      this.filled = new RowPage(entry -> ReplicaService.encode(entry, pull.kind(), local));
    }

    void next() {
      // a loop, because most reads complete at once, and nested calls would overflow the stack
      while (at < rows.size()) {
        if (isFull()) {
          send(position(at));
          return;
        }
        Row row = new Row();
        local.stored(rows.get(at).key(), pull.kind() != ReadKind.VERSION, row);
        if (!row.endsHere()) {
          return;
        }
      }
      send(endCursor);
    }

    /** Rows with the same cursor stay on one page, because a cursor cannot separate them. */
    private boolean isFull() {
      return filled.size() >= pull.maxBytes() && position(at) != position(at - 1);
    }

    private long position(int index) {
      ScanPage.Row row = rows.get(index);
      return ScanPage.cursorAt(row.key().slot(), row.key().hash());
    }

    private void send(long cursor) {
      replyTo.send(new Message.FetchRowsReply(pull.id(), Status.OK, cursor, filled.toBytes()));
    }

    /** A row that is being read. */
    private final class Row implements Completion<@Nullable Entry> {
      private boolean ended;
      private boolean returned;

      /** Called after the read was started: whether it has already ended. */
      synchronized boolean endsHere() {
        returned = true;
        return ended;
      }

      @Override
      @SuppressWarnings("NullAway") // takes null: the checker ignores type arguments
      public void success(@Nullable Entry entry) {
        try {
          if (entry != null) {
            filled.add(rows.get(at).key(), entry);
          }
        } catch (StoreException missingPages) {
          failure(missingPages);
          return;
        }
        at++;
        boolean goOn;
        synchronized (this) {
          ended = true;
          goOn = returned;
        }
        if (goOn) {
          next();
        }
      }

      @Override
      public void failure(Throwable cause) {
        fail(pull, cause, replyTo);
      }
    }
  }
}
