package dev.rondo.cluster.movement;

import dev.rondo.cluster.Completions;
import dev.rondo.cluster.Loop;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.replication.ReadService;
import dev.rondo.cluster.transport.Inbox.ReplyTo;
import dev.rondo.cluster.transport.Message;
import dev.rondo.cluster.transport.Message.ReadKind;
import dev.rondo.cluster.transport.Message.Status;
import dev.rondo.storage.Completion;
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
        Completions.of(
            page -> {
              if (store.isWhole(pull.firstSlot(), pull.lastSlot())) {
                new Loop(new Filling(pull, page, replyTo)::turn).next();
              } else {
                refuse(pull, replyTo);
              }
            },
            cause -> fail(pull, cause, replyTo)));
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
      this.filled = new RowPage(entry -> ReadService.encode(entry, pull.kind(), local));
    }

    /** One turn for each row. */
    void turn(Loop loop) {
      if (at == rows.size()) {
        send(endCursor);
      } else if (isFull()) {
        send(position(at));
      } else {
        Completion<Boolean> next =
            Completions.of(added -> loop.next(), cause -> fail(pull, cause, replyTo));
        local.stored(
            rows.get(at).key(),
            pull.kind() != ReadKind.VERSION,
            Completions.<@Nullable Entry, Boolean>attempt(next, this::add));
      }
    }

    private boolean add(@Nullable Entry entry) {
      if (entry != null) {
        filled.add(rows.get(at).key(), entry);
      }
      at++;
      return entry != null;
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
  }
}
