package dev.rondo.server.simulation;

import dev.rondo.cluster.Completions;
import dev.rondo.cluster.keyspace.Change;
import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.cluster.keyspace.Keyspace;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.cluster.keyspace.Update;
import dev.rondo.cluster.linearizability.Model;
import dev.rondo.cluster.scratch.OpenTransaction;
import dev.rondo.cluster.scratch.ScratchMemory;
import dev.rondo.cluster.scratch.ScratchView;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.dispatch.TransactionRunner;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandGroup;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.KeySpec;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Work that finds a key as it runs, in place of scripts. {@code PAY from pointer prefix amount} is
 * specified by the {@link Model}. It runs as a command does, and locks its keys. {@code SCRIPTPAY}
 * does the same as a script does, so only validation protects its first attempt. Both run on the
 * client's node. {@code SCRIPTINCR counter [id]} adds 1 to its keys, and is forwarded as a script
 * is. {@code SCRIPTSWAP number key...} sets its keys, and replies their former numbers. It is also
 * pipelined as a script is, and shares commits.
 */
final class Payments {
  /** More than a script gets without asking. */
  private static final int REPLY_BYTES = 32 << 10;

  private Payments() {}

  /**
   * @param hasMemory whether a script gets the memory that it asks for after its changes
   */
  static List<CommandSpec> rows(OpenTransaction.Factory transactions, BooleanSupplier hasMemory) {
    Runner scripts = new Runner(transactions, hasMemory);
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

  private static void swap(Invocation call, Runner scripts) {
    byte[] value = SimCommand.bytes(call.text(1));
    Update<String> swap = (current, nowMillis) -> Change.putString("" + balance(current), value);
    Transaction<String> work =
        view -> String.join(", ", call.keys().stream().map(key -> view.update(key, swap)).toList());
    scripts.run(
        call,
        work.behind(call.session().fence()),
        (former, out) -> out.bulk(SimCommand.bytes(former)));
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

  /** Runs the scripts of one node. */
  private static final class Runner implements TransactionRunner {
    private final OpenTransaction.Factory transactions;
    private final BooleanSupplier hasMemory;

    Runner(OpenTransaction.Factory transactions, BooleanSupplier hasMemory) {
      this.transactions = transactions;
      this.hasMemory = hasMemory;
    }

    <T> void run(Invocation call, Transaction<T> work, BiConsumer<T, ReplyWriter> reply) {
      if (!call.mayWait()) {
        call.transact(call.keys(), work, reply);
      } else {
        transact(
            call.keyspace(),
            call.keys(),
            call.consistency(),
            work,
            Completions.of(result -> call.reply(out -> reply.accept(result, out)), call::fail));
      }
    }

    @Override
    public <T> void transact(
        Keyspace keyspace,
        List<Key> keys,
        Consistency consistency,
        Transaction<T> work,
        Completion<T> done) {
      new Script<>(
              this, work, host -> transactions.open(keyspace, keys, consistency, work, host), done)
          .begin();
    }
  }

  /** Where a script's thread would wait, the work stops. It begins again on the same view. */
  private static final class Script<T> implements OpenTransaction.Host {
    private static final class Waits extends Error {
      private static final long serialVersionUID = 1L;
    }

    private final Runner runner;
    private final Transaction<T> work;
    private final OpenTransaction open;
    private final Completion<T> done;
    private CompletableFuture<?> awaited;

    Script(
        Runner runner,
        Transaction<T> work,
        Function<OpenTransaction.Host, OpenTransaction> opening,
        Completion<T> done) {
      this.runner = runner;
      this.work = work;
      this.done = done;
      this.open = opening.apply(this);
    }

    void begin() {
      open.begin(Completions.of(read -> run(open.newView()), this::fail));
    }

    private void run(ScratchView view) {
      T result;
      try (ScratchMemory memory = new ScratchMemory(this::reserve)) {
        result = view.run(work);
        memory.take(REPLY_BYTES);
      } catch (Waits waits) {
        var unused = awaited.whenComplete((value, cause) -> run(view));
        return;
      } catch (RuntimeException failure) {
        open.validate(unlessRepeated(() -> fail(failure)));
        return;
      }
      open.commit(unlessRepeated(() -> succeed(result)));
    }

    private Completion<OpenTransaction.Outcome> unlessRepeated(Runnable reply) {
      return Completions.of(
          outcome ->
              (outcome == OpenTransaction.Outcome.ENDED ? reply : (Runnable) this::begin).run(),
          this::fail);
    }

    private void succeed(T result) {
      open.close();
      done.success(result);
    }

    private void fail(Throwable cause) {
      open.close();
      done.failure(cause);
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
      return bytes <= 0 || runner.hasMemory.getAsBoolean();
    }

    @Override
    public void committing() {}
  }
}
