package dev.rondo.server.simulation;

import dev.rondo.cluster.Completions;
import dev.rondo.cluster.keyspace.Change;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.cluster.linearizability.Model;
import dev.rondo.cluster.scratch.OpenTransaction;
import dev.rondo.cluster.scratch.ScratchMemory;
import dev.rondo.cluster.scratch.ScratchView;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandGroup;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.KeySpec;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Work that finds a key as it runs, in place of scripts. {@code PAY from pointer prefix amount} is
 * specified by the {@link Model}. It runs as a command does, and claims its keys. {@code SCRIPTPAY}
 * does the same as a script does, so only validation protects its first attempt. Both run on the
 * client's node. {@code SCRIPTINCR counter [id]} adds 1 to its keys, and is forwarded as a script
 * is.
 */
final class Payments {
  /** More than a script gets without asking. */
  private static final int REPLY_BYTES = 32 << 10;

  private Payments() {}

  /**
   * @param hasMemory whether a script gets the memory that it asks for after its changes
   */
  static List<CommandSpec> rows(OpenTransaction.Factory transactions, BooleanSupplier hasMemory) {
    Stream<CommandSpec> paying =
        Stream.of(
                CommandSpec.named("pay", 5, CommandGroup.STRING, Payments::asCommand),
                CommandSpec.named(
                    "scriptpay",
                    5,
                    CommandGroup.STRING,
                    call -> new Script(call, work(call), transactions, hasMemory).begin()))
            .map(
                row -> row.flags(CommandFlag.WRITE).keys(KeySpec.at(1, "RW"), KeySpec.at(2, "RO")));
    // these flags send it to the coordinator of its first key, without a time limit
    CommandSpec counting =
        CommandSpec.named(
                "scriptincr",
                -2,
                CommandGroup.STRING,
                call -> new Script(call, counting(call), transactions, hasMemory).begin())
            .flags(CommandFlag.WRITE, CommandFlag.MOVES, CommandFlag.MAY_TAKE_LONG)
            .keys(KeySpec.allFrom(1, 1, "RW"));
    return Stream.concat(paying, Stream.of(counting)).toList();
  }

  private static Transaction<Long> counting(Invocation call) {
    Transaction<Long> work = view -> call.keys().stream().mapToLong(key -> add(view, key, 1)).sum();
    return work.behind(call.session().fence());
  }

  private static Transaction<Long> work(Invocation call) {
    long amount = Long.parseLong(call.text(4));
    return Transaction.of(
        Transaction.Kind.ISOLATED,
        view -> {
          String name = Model.payee(call.text(3), balance(view.read(call.key(2))));
          Key payee = new Key(0, SimCommand.bytes(name));
          var unused = view.read(payee); // nothing is changed before all keys are there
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
        (current, nowMillis) -> {
          long sum = balance(current) + amount;
          return Change.putString(sum, SimCommand.bytes("" + sum));
        });
  }

  private static void asCommand(Invocation call) {
    call.transact(call.keys(), work(call), (sum, out) -> out.integer(sum));
  }

  /** Where a script's thread would wait, the work stops. It begins again on the same view. */
  private static final class Script implements OpenTransaction.Host {
    private static final class Waits extends RuntimeException {
      private static final long serialVersionUID = 1L;
    }

    private final Invocation call;
    private final Transaction<Long> work;
    private final OpenTransaction open;
    private final BooleanSupplier hasMemory;
    private CompletableFuture<?> awaited;

    Script(
        Invocation call,
        Transaction<Long> work,
        OpenTransaction.Factory transactions,
        BooleanSupplier hasMemory) {
      this.hasMemory = hasMemory;
      this.call = call;
      this.work = work;
      this.open = transactions.open(call.keyspace(), call.keys(), call.consistency(), work, this);
    }

    void begin() {
      open.begin(Completions.of(read -> run(open.newView()), this::fail));
    }

    private void run(ScratchView view) {
      long sum;
      try (ScratchMemory memory = new ScratchMemory(this::reserve)) {
        sum = view.run(work);
        memory.take(REPLY_BYTES);
      } catch (Waits waits) {
        var unused = awaited.whenComplete((value, cause) -> run(view));
        return;
      } catch (RuntimeException failure) {
        open.validate(unlessRepeated(() -> fail(failure)));
        return;
      }
      open.commit(unlessRepeated(() -> succeed(sum)));
    }

    private Completion<OpenTransaction.Outcome> unlessRepeated(Runnable reply) {
      return Completions.of(
          outcome ->
              (outcome == OpenTransaction.Outcome.ENDED ? reply : (Runnable) this::begin).run(),
          this::fail);
    }

    private void succeed(long sum) {
      open.close();
      call.reply(out -> out.integer(sum));
    }

    private void fail(Throwable cause) {
      open.close();
      call.fail(cause);
    }

    @Override
    public <A> A await(Consumer<Completion<A>> operation) {
      CompletableFuture<A> result = new CompletableFuture<>();
      awaited = result;
      operation.accept(Completions.of(result::complete, result::completeExceptionally));
      throw new Waits();
    }

    @Override
    public boolean reserve(long bytes) {
      return bytes <= 0 || hasMemory.getAsBoolean();
    }

    @Override
    public void committing() {}
  }
}
