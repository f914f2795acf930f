package dev.rondo.server.command.streams;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.resp.RespVersion;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.streams.GroupView.Pending;
import dev.rondo.server.command.waiting.AttemptResult;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.stream.StreamDelivery;
import dev.rondo.storage.stream.StreamGroup;
import dev.rondo.storage.stream.StreamId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** XREAD and XREADGROUP. */
final class ReadCommands {
  private ReadCommands() {}

  /**
   * What was read from one stream.
   *
   * @param key not to be changed
   * @param claims whether the entries are written in the form of CLAIM
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Found(byte[] key, List<ReadEntry> entries, boolean claims) {}

  static void xread(Invocation call) {
    ReadOptions options = ReadOptions.parse(call.arguments(), false);
    run(call, options, view -> read(call, options, view));
  }

  static void xreadgroup(Invocation call) {
    ReadOptions options = ReadOptions.parse(call.arguments(), true);
    ReadOptions.Reader reader = options.reader();
    if (reader == null) {
      throw new IllegalStateException("XREADGROUP without a group");
    }
    run(call, options, view -> new GroupRead(call, options, reader, view).run());
  }

  private static void run(
      Invocation call, ReadOptions options, Transaction<AttemptResult<List<Found>>> work) {
    List<Key> keys =
        IntStream.range(0, options.streams())
            .mapToObj(stream -> call.key(options.firstKey() + stream))
            .toList();
    call.attemptAgain(keys, work, ReadCommands::write, ReplyWriter::nilArray);
  }

  private static void write(List<Found> all, ReplyWriter out) {
    boolean inPairs = out.version() == RespVersion.RESP2;
    if (inPairs) {
      out.array(all.size());
    } else {
      out.map(all.size());
    }
    for (Found found : all) {
      if (inPairs) {
        out.array(2);
      }
      out.bulk(found.key());
      out.array(found.entries().size());
      found.entries().forEach(entry -> entry.write(found.claims(), out));
    }
  }

  private static AttemptResult<List<Found>> read(
      Invocation call, ReadOptions options, Transaction.View view) {
    byte[][] again = call.arguments().clone();
    List<Found> all = new ArrayList<>();
    for (int i = 0; i < options.streams(); i++) {
      StreamView stream = StreamView.of(view.read(call.key(options.firstKey() + i)));
      int idAt = options.idAt(i);
      if (call.argumentIs(idAt, ">")) {
        throw CommandException.refusal(
            "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group>"
                + " <consumer> option.");
      }
      List<StreamEntry> entries;
      if (call.argumentIs(idAt, "+")) {
        entries = stream.range(StreamId.MIN, StreamId.MAX, 1, true);
      } else {
        // Resolve $ only once, before the client blocks.
        StreamId after =
            call.argumentIs(idAt, "$")
                ? stream.metadata().lastId()
                : StreamIds.parse(call.argument(idAt));
        again[idAt] = after.toText();
        entries = stream.after(after, options.count());
      }
      if (!entries.isEmpty()) {
        all.add(new Found(call.argument(options.firstKey() + i), ReadEntry.of(entries), false));
      }
    }
    return all.isEmpty() ? AttemptResult.nothing(again) : AttemptResult.found(all);
  }

  /** One attempt of XREADGROUP. */
  private static final class GroupRead {
    private final Invocation call;
    private final ReadOptions options;
    private final ReadOptions.Reader reader;
    private final Transaction.View view;

    GroupRead(
        Invocation call, ReadOptions options, ReadOptions.Reader reader, Transaction.View view) {
      this.call = call;
      this.options = options;
      this.reader = reader;
      this.view = view;
    }

    AttemptResult<List<Found>> run() {
      List<StreamId> after = new ArrayList<>();
      for (int i = 0; i < options.streams(); i++) {
        groupOf(i, view.read(key(i)));
        after.add(idOf(call, options.idAt(i)));
      }
      List<Found> all = new ArrayList<>();
      for (int i = 0; i < options.streams(); i++) {
        int stream = i;
        boolean isHistory = !after.get(i).equals(StreamId.MAX);
        view.update(
                key(i),
                (current, nowMillis) ->
                    isHistory
                        ? readHistory(stream, after.get(stream), current, nowMillis)
                        : readNew(stream, current, nowMillis))
            .ifPresent(entries ->
                all.add(
                    new Found(
                        call.argument(options.firstKey() + stream),
                        entries,
                        options.claims() && !isHistory)));
      }
      return all.isEmpty() ? AttemptResult.nothing() : AttemptResult.found(all);
    }

    private Key key(int stream) {
      return call.key(options.firstKey() + stream);
    }

    private GroupView groupOf(int stream, @Nullable Entry entry) {
      GroupView group = StreamView.of(entry).group(reader.group());
      if (group == null) {
        throw CommandException.refusal(
            "NOGROUP No such key '%s' or consumer group '%s' in XREADGROUP with GROUP option"
                .formatted(
                    Bytes.textUntilZero(call.argument(options.firstKey() + stream)),
                    Bytes.textUntilZero(reader.group())));
      }
      return group;
    }

    /** An id of XREADGROUP; the highest one stands for new entries, as in Redis. */
    private static StreamId idOf(Invocation call, int at) {
      if (call.argumentIs(at, "$") || call.argumentIs(at, "+")) {
        throw CommandException.refusal(
            ("ERR The %1$s ID is meaningless in the context of XREADGROUP: you want to read the"
                    + " history of this consumer by specifying a proper ID, or use the > ID to get new"
                    + " messages. The %1$s ID would just return an empty result set.")
                .formatted(call.text(at)));
      }
      return call.argumentIs(at, ">") ? StreamId.MAX : StreamIds.parse(call.argument(at));
    }

    private long most() {
      return options.count() == 0 ? Long.MAX_VALUE : options.count();
    }

    private Change<Optional<List<ReadEntry>>> readHistory(
        int index, StreamId after, @Nullable Entry current, long nowMillis) {
      StreamView stream = StreamView.of(current);
      GroupView group = groupOf(index, current);
      StreamEdits edits = new StreamEdits(stream);
      GroupEdits changes = new GroupEdits(group, edits);
      StreamId from = after.nextOrNull();
      List<Pending> own =
          from == null
              ? List.of()
              : group.pending(reader.consumer(), from, StreamId.MAX, most(), _ -> true);
      List<StreamEntry> entries = new ArrayList<>();
      for (Pending pending : own) {
        StreamEntry entry = stream.find(pending.id());
        if (entry != null) {
          long deliveries = pending.delivery().deliveries() + 1;
          changes.deliver(
              pending.id(), new StreamDelivery(nowMillis, deliveries, reader.consumer()));
        }
        entries.add(entry == null ? new StreamEntry(pending.id(), null) : entry.kept());
      }
      changes.seen(reader.consumer(), false, nowMillis);
      return edits.change(Optional.of(ReadEntry.of(entries)));
    }

    private Change<Optional<List<ReadEntry>>> readNew(
        int index, @Nullable Entry current, long nowMillis) {
      StreamView stream = StreamView.of(current);
      GroupView group = groupOf(index, current);
      StreamEdits edits = new StreamEdits(stream);
      GroupEdits changes = new GroupEdits(group, edits);
      StreamGroup state = group.state();
      List<ReadEntry> all =
          options.claims() ? claim(stream, group, changes, nowMillis) : new ArrayList<>();
      List<StreamEntry> entries =
          all.size() == most()
              ? List.of()
              : stream.after(state.lastDeliveredId(), most() - all.size());
      all.addAll(ReadEntry.of(entries));
      if (all.isEmpty()) {
        // A blocked client retries repeatedly; its attempts must not count as changes.
        if (!options.waits() || group.consumer(reader.consumer()) == null) {
          changes.seen(reader.consumer(), false, nowMillis);
        }
        return edits.change(Optional.empty());
      }
      for (StreamEntry entry : entries) {
        state = StreamCounters.advance(stream, state, entry.id());
        if (!options.acknowledged()) {
          changes.deliver(entry.id(), new StreamDelivery(nowMillis, 1, reader.consumer()));
        }
      }
      changes.putState(state);
      changes.seen(reader.consumer(), true, nowMillis);
      return edits.change(Optional.of(all));
    }

    /** Takes over the entries that have been pending long enough, the longest first. */
    private List<ReadEntry> claim(
        StreamView stream, GroupView group, GroupEdits changes, long nowMillis) {
      long minIdleMillis = options.claimIdleMillis();
      List<Pending> idle =
          group.deliveredBy(minIdleMillis <= 0 ? Long.MAX_VALUE : nowMillis - minIdleMillis);
      List<ReadEntry> claimed = new ArrayList<>();
      for (int i = 0; i < idle.size() && claimed.size() < most(); i++) {
        StreamEntry entry = stream.find(idle.get(i).id());
        StreamDelivery before = idle.get(i).delivery();
        if (entry != null) {
          claimed.add(
              new ReadEntry(entry.kept(), idleMillis(before, nowMillis), before.deliveries()));
          changes.deliver(
              entry.id(),
              new StreamDelivery(nowMillis, before.deliveries() + 1, reader.consumer()));
        }
      }
      return claimed;
    }

    private static long idleMillis(StreamDelivery delivery, long nowMillis) {
      return Math.max(0, nowMillis - delivery.deliveredMillis());
    }
  }
}
