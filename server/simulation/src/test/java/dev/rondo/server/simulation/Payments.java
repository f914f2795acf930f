package dev.rondo.server.simulation;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.cluster.linearizability.Model;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandGroup;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.KeySpec;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.stream.Stream;

/**
 * Work that finds a key as it runs, in place of scripts. {@code PAY from pointer prefix amount} is
 * specified by the {@link Model}. It runs as a command does, and locks its keys. {@code SCRIPTPAY}
 * does the same as a script does, so only validation protects its first attempt. Both run on the
 * client's node. {@code SCRIPTINCR counter [id]} adds 1 to its keys, and is forwarded as a script
 * is. {@code SCRIPTSWAP number key...} sets its keys, and replies their former numbers. It is also
 * pipelined as a script is. {@link SimScripts} runs them.
 */
final class Payments {

  private Payments() {}

  static List<CommandSpec> rows(SimScripts scripts) {
    Stream<CommandSpec> paying =
        Stream.of(
                CommandSpec.named("pay", 5, CommandGroup.STRING, Payments::asCommand),
                CommandSpec.named(
                    "scriptpay",
                    5,
                    CommandGroup.STRING,
                    call -> scripts.run(call, work(call), (sum, out) -> out.integer(sum))))
            .map(
                row -> row.flags(CommandFlag.WRITE).keys(KeySpec.at(1, "RW"), KeySpec.at(2, "RO")));
    // these flags send it to the coordinator of its first key, without a time limit
    CommandSpec counting =
        CommandSpec.named(
                "scriptincr",
                -2,
                CommandGroup.STRING,
                call -> scripts.run(call, counting(call), (sum, out) -> out.integer(sum)))
            .flags(CommandFlag.WRITE, CommandFlag.MOVES, CommandFlag.MAY_TAKE_LONG)
            .keys(KeySpec.allFrom(1, 1, "RW"));
    CommandSpec swapping =
        CommandSpec.named("scriptswap", -3, CommandGroup.SCRIPTING, call -> swap(call, scripts))
            .flags(CommandFlag.MAY_REPLICATE)
            .keys(KeySpec.allFrom(2, 1, "RW"))
            .transactionsRunBy(scripts);
    return Stream.concat(paying, Stream.of(counting, swapping)).toList();
  }

  private static void swap(Invocation call, SimScripts scripts) {
    byte[] value = SimCommand.bytes(call.text(1));
    Update<String> swap = (current, _) -> Change.putString("" + balance(current), value);
    Transaction<String> work =
        view -> String.join(", ", call.keys().stream().map(key -> view.update(key, swap)).toList());
    scripts.run(
        call,
        work.withFence(call.session().fence()),
        (former, out) -> out.bulk(SimCommand.bytes(former)));
  }

  private static Transaction<Long> counting(Invocation call) {
    Transaction<Long> work = view -> call.keys().stream().mapToLong(key -> add(view, key, 1)).sum();
    return work.withFence(call.session().fence());
  }

  private static Transaction<Long> work(Invocation call) {
    long amount = Long.parseLong(call.text(4));
    return Transaction.of(
        Transaction.Kind.ISOLATED,
        view -> {
          String name = Model.payee(call.text(3), balance(view.read(call.key(2))));
          Key payee = new Key(0, SimCommand.bytes(name));
          var _ = view.read(payee); // nothing is changed before all keys are there
          add(view, call.key(1), -amount);
          return add(view, payee, amount);
        });
  }

  private static long balance(Entry account) {
    return account == null ? 0 : Long.parseLong(SimCommand.text(account.stringValue()));
  }

  private static long add(Transaction.View view, Key account, long amount) {
    return view.update(
        account,
        (current, _) -> {
          long sum = balance(current) + amount;
          return Change.putString(sum, SimCommand.bytes("" + sum));
        });
  }

  private static void asCommand(Invocation call) {
    call.transact(call.keys(), work(call), (sum, out) -> out.integer(sum));
  }
}
