package dev.rondo.server.command.streams;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.replies.Aggregates;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.stream.StreamId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * XDELEX and XACKDEL: delete entries with regard to the groups. Both answer a number for each id.
 */
final class DeleteCommands {
  private static final int NO_ENTRY = -1;
  private static final int DELETED = 1;
  private static final int STILL_REFERENCED = 2;

  private DeleteCommands() {}

  /**
   * {@code [KEEPREF | DELREF | ACKED] IDS count id...}, in any order.
   *
   * @param ids not parsed yet, because Redis does not check them if the key is missing
   */
  private record Options(References references, List<byte[]> ids) {
    static Options parse(Invocation call, int from) {
      References references = null;
      List<byte[]> ids = null;
      for (Arguments in = new Arguments(call.arguments(), from); in.hasNext(); ) {
        if (in.take("IDS")) {
          long count =
              Numbers.parseAtLeast(1, in.next(), "ERR Number of IDs must be a positive integer");
          if (count > in.remaining()) {
            throw CommandException.refusal(
                "ERR The `numids` parameter must match the number of arguments");
          }
          ids = in.next(count);
        } else {
          Arguments.require(references == null);
          references = in.take(References.values());
          Arguments.require(references != null);
        }
      }
      if (ids == null) {
        throw CommandException.refusal("ERR IDS option is required");
      }
      return new Options(references == null ? References.KEEPREF : references, ids);
    }

    List<StreamId> parsedIds() {
      return ids.stream().map(StreamIds::parse).toList();
    }

    List<Integer> noneFound() {
      return Collections.nCopies(ids.size(), NO_ENTRY);
    }
  }

  /** XDELEX key [options] IDS count id [id ...]. */
  static void xdelex(Invocation call) {
    call.update(
        call.key(1),
        (current, _) -> {
          StreamView stream = StreamView.of(current);
          Options options = Options.parse(call, 2);
          return stream.exists() ? delete(stream, options) : Change.keep(options.noneFound());
        },
        Aggregates::integers);
  }

  private static Change<List<Integer>> delete(StreamView stream, Options options) {
    StreamEdits edits = new StreamEdits(stream);
    EntryRemovals removals = new EntryRemovals(stream, edits, options.references());
    List<Integer> answers = new ArrayList<>();
    for (StreamId id : options.parsedIds()) {
      if (!removals.release(id)) {
        answers.add(STILL_REFERENCED);
      } else {
        answers.add(edits.delete(id) ? DELETED : NO_ENTRY);
      }
    }
    return edits.change(answers);
  }

  /** XACKDEL key group [options] IDS count id [id ...]. */
  static void xackdel(Invocation call) {
    call.update(
        call.key(1),
        (current, _) -> {
          StreamView stream = StreamView.of(current);
          Options options = Options.parse(call, 3);
          if (!stream.exists()) {
            return Change.keep(options.noneFound(), KeyEvent.MISSED);
          }
          GroupView group = stream.group(call.argument(2));
          return group == null
              ? Change.keep(options.noneFound())
              : acknowledgeAndDelete(stream, group, options);
        },
        Aggregates::integers);
  }

  /**
   * Only entries that are pending in the group count. One that is already gone counts as deleted.
   */
  private static Change<List<Integer>> acknowledgeAndDelete(
      StreamView stream, GroupView group, Options options) {
    StreamEdits edits = new StreamEdits(stream);
    EntryRemovals removals = new EntryRemovals(stream, edits, options.references());
    GroupEdits pending = removals.editsOf(group, edits);
    List<Integer> answers = new ArrayList<>();
    for (StreamId id : options.parsedIds()) {
      if (pending.delivery(id) == null) {
        answers.add(NO_ENTRY);
        continue;
      }
      pending.removePending(id);
      boolean isReleased = removals.release(id);
      if (isReleased) {
        edits.delete(id);
      }
      answers.add(isReleased ? DELETED : STILL_REFERENCED);
    }
    return edits.change(answers);
  }
}
