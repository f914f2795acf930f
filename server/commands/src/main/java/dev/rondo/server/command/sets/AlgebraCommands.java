package dev.rondo.server.command.sets;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.Optional;

/** The commands that work over several sets. */
final class AlgebraCommands {
  private AlgebraCommands() {}

  /** SINTER, SUNION and SDIFF: key [key ...]. */
  static Handler answering(SetAlgebra.Operation operation) {
    return call -> {
      List<Key> sources = call.keys();
      call.transact(
          sources,
          view -> operation.of(read(view, sources)),
          (members, out) -> {
            out.set(members.size());
            members.forEach(out::bulk);
          });
    };
  }

  /** SINTERSTORE, SUNIONSTORE and SDIFFSTORE: destination key [key ...]. */
  static Handler storing(SetAlgebra.Operation operation, KeyEvent event) {
    return call -> {
      List<Key> keys = call.keys();
      Key target = keys.getFirst();
      List<Key> sources = keys.subList(1, keys.size());
      call.transact(
          keys,
          view -> store(view, target, operation.of(read(view, sources)), event),
          (size, out) -> out.integer(size));
    };
  }

  private static int store(
      Transaction.View view, Key target, List<byte[]> members, KeyEvent event) {
    ElementEdits edits = new ElementEdits();
    members.forEach(edits::add);
    return view.update(
        target,
        Update.ofVersion((_, _) ->
            members.isEmpty()
                ? Change.delete(0)
                : Change.putCollection(members.size(), DataType.SET, edits).as(event)));
  }

  /** SINTERCARD numkeys key [key ...] [LIMIT limit]. */
  static void sintercard(Invocation call) {
    Arguments in = new Arguments(call.arguments(), 1);
    long count = Numbers.parseAtLeast(1, in.next(), "ERR numkeys should be greater than 0");
    if (count > in.remaining()) {
      throw CommandException.refusal("ERR Number of keys can't be greater than number of args");
    }
    in.skip((int) count);
    long limit = 0;
    while (in.hasNext()) {
      Arguments.require(in.take("LIMIT"));
      limit = Numbers.parseAtLeast(0, in.next(), "ERR LIMIT can't be negative");
    }
    int most = limit == 0 ? Integer.MAX_VALUE : (int) Math.min(limit, Integer.MAX_VALUE);
    List<Key> sources = call.keys();
    call.transact(
        sources,
        view -> SetAlgebra.intersect(read(view, sources), most, _ -> {}),
        (size, out) -> out.integer(size));
  }

  private static List<Optional<MapElements>> read(Transaction.View view, List<Key> sources) {
    return sources.stream()
        .map(key -> Optional.ofNullable(MemberCommands.membersOrNull(view.lookUp(key))))
        .toList();
  }
}
