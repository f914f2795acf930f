package dev.rondo.server.routing;

import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.DelegatingKeyspace;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.transactions.QueuedTransaction;
import dev.rondo.server.command.transactions.QueuedTransaction.Queued;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The flushes of a transaction that has no other command on keys. No node can lock all keys of a
 * cluster, but a flush is atomic by itself. So this keyspace collects the databases that the
 * commands name, and empties them in one flush.
 */
final class FlushTransaction extends DelegatingKeyspace {
  private final RoutedCall exec;
  private final Set<Integer> databases = new TreeSet<>();
  private final List<Flush> flushes = new ArrayList<>();

  /** A pending flush command, and the database that was selected at its position in the queue. */
  private record Flush(int selected, Completion<Done> done) {}

  FlushTransaction(RoutedCall exec) {
    super(exec.dispatcher.keyspace());
    this.exec = exec;
  }

  /** Whether a transaction flushes, and neither watches nor otherwise uses any key. */
  static boolean is(QueuedTransaction transaction) {
    return transaction.keys().isEmpty()
        && transaction.queue().stream().anyMatch(queued -> queued.spec().flushes())
        && transaction.queue().stream().allMatch(queued -> includes(queued) || !usesKeys(queued));
  }

  /** Whether a command is a flush or a SELECT. All other commands run after the flush. */
  static boolean includes(Queued queued) {
    CommandSpec spec = queued.spec();
    return queued.usesData() && (spec.flushes() || spec.name().equals("select"));
  }

  /**
   * Whether a command depends on the data. That includes DBSIZE, which names no key, but whose
   * reply depends on its position in the queue.
   */
  private static boolean usesKeys(Queued queued) {
    return queued.usesData() || queued.isProgram() || queued.spec().is(CommandFlag.READONLY);
  }

  @Override
  public void flush(List<Integer> named, Completion<Done> done) {
    databases.addAll(named);
    flushes.add(new Flush(exec.session.database(), done));
  }

  /** Runs the flushes and SELECTs of a transaction, and passes on their encoded replies. */
  void run(QueuedTransaction transaction, Completion<List<byte[]>> done) {
    int firstDatabase = exec.session.database();
    List<Command> commands = transaction.only(FlushTransaction::includes).commands();
    byte[][] replies = new byte[commands.size()][];
    for (int i = 0; i < replies.length; i++) {
      int at = i;
      exec.dispatcher.run(
          commands.get(at),
          exec.session,
          this,
          exec.consistency,
          reply -> replies[at] = exec.encode(reply));
    }
    int lastDatabase = exec.session.database();
    Completion<Done> flushed =
        Completions.of(
            result -> {
              endFlushes(each -> each.success(result));
              exec.session.database(lastDatabase);
              done.success(List.of(replies));
            },
            cause -> {
              endFlushes(each -> each.failure(cause));
              exec.session.database(firstDatabase);
              done.failure(cause);
            });
    if (databases.isEmpty()) {
      flushed.success(Done.DONE); // each flush had a syntax error
    } else {
      exec.dispatcher.keyspace().flush(List.copyOf(databases), flushed);
    }
  }

  /**
   * Completes each flush with its own database selected, because the audit log and MONITOR name the
   * database that is selected when a command ends.
   */
  private void endFlushes(Consumer<Completion<Done>> end) {
    for (Flush flush : flushes) {
      exec.session.database(flush.selected());
      end.accept(flush.done());
    }
  }
}
