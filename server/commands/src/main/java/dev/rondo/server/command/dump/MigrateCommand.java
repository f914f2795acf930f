package dev.rondo.server.command.dump;

import static dev.rondo.server.command.table.CommandFlag.NEVER_FORWARDED;
import static dev.rondo.server.command.table.CommandFlag.WRITE;
import static dev.rondo.server.command.table.CommandGroup.GENERIC;

import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.LargeCommandException;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.KeySpec;
import dev.rondo.server.redis.rdb.RdbPayload;
import dev.rondo.server.session.WatchedKeys;
import dev.rondo.storage.Completion;
import dev.rondo.storage.WriteOutcome;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.WorkMemory;
import dev.rondo.storage.key.Key;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * MIGRATE: moves or copies keys to another server, which may be a Redis.
 *
 * <p>Redis blocks meanwhile. Here other clients continue, so a key is deleted only if it is
 * unchanged since it was sent; otherwise it is sent again.
 */
public final class MigrateCommand {
  private static final int MAX_PORT = 65_535;
  private static final int MAX_ROUNDS = 10;

  /** How often the deletion waits again for a large command: about ten timeouts in all. */
  private static final int MAX_WAITS = 36;

  private static final Update<Boolean> DELETE =
      Update.ofExistence(
          (current, _) -> current == null ? Change.keep(false) : Change.delete(true));

  private final RdbPayload payloads = new RdbPayload();
  private final OtherServers servers;

  public MigrateCommand(OtherServers servers) {
    this.servers = servers;
  }

  /** Declares MIGRATE. */
  public List<CommandSpec> rows() {
    return List.of(
        CommandSpec.named("migrate", -6, GENERIC, this::migrate)
            .flags(WRITE, NEVER_FORWARDED)
            .categories("dangerous")
            .keys(
                KeySpec.at(3, "RW", "access", "delete"),
                new KeySpec(
                    Set.of("RW", "access", "delete", "incomplete"),
                    new KeySpec.Keyword("KEYS", -2),
                    new KeySpec.Range(-1, 1, 0),
                    null))
            .movableKeys(MigrateOptions::keyUses)
            .secrets(MigrateOptions::secrets)
            .tips("nondeterministic_output")
            .complexity("O(N) with N bytes in the values")
            .since("2.6.0")
            .summary("Moves or copies keys to another server."));
  }

  private void migrate(Invocation call) {
    MigrateOptions options = MigrateOptions.parse(call.arguments());
    if (!call.mayWait()) {
      throw CommandException.limit(
          "ERR MIGRATE waits for another server, which a transaction cannot");
    }
    List<Key> keys = options.keys().stream().map(call::key).toList();
    new Run(call, options).round(keys, options.replace(), 1);
  }

  /**
   * The serialized keys.
   *
   * @param payloads the command that creates each key on the target server
   * @param versions the keys' versions when they were serialized
   */
  private record Dumped(Map<Key, List<byte[]>> payloads, WatchedKeys versions) {}

  private final class Run {
    private final Invocation call;
    private final MigrateOptions options;

    Run(Invocation call, MigrateOptions options) {
      this.call = call;
      this.options = options;
    }

    /** Sends keys, then resends those that changed meanwhile. */
    void round(List<Key> keys, boolean replace, int number) {
      Transaction<Dumped> work = view -> dump(view, keys, replace);
      call.keyspace()
          .transact(
              keys,
              call.consistency(),
              Transaction.of(Transaction.Kind.READS, call.workCharge().charging(work)),
              then(dumped -> send(dumped, number)));
    }

    private Dumped dump(Transaction.View view, List<Key> keys, boolean replace) {
      Map<Key, List<byte[]>> commands = new LinkedHashMap<>();
      Map<Key, WatchedKeys.Version> versions = new LinkedHashMap<>();
      for (Key key : keys) {
        Entry entry = view.read(key);
        if (entry != null) {
          commands.put(key, restore(key, entry, view.nowMillis(), replace));
          versions.put(key, WatchedKeys.Version.of(entry));
        }
      }
      return new Dumped(commands, WatchedKeys.of(versions));
    }

    private List<byte[]> restore(Key key, Entry entry, long nowMillis, boolean replace) {
      long ttlMillis = entry.hasExpiry() ? Math.max(1, entry.expireAtMillis() - nowMillis) : 0;
      List<byte[]> words =
          new ArrayList<>(
              List.of(
                  Bytes.of("RESTORE"),
                  key.bytes(),
                  Bytes.of(Long.toString(ttlMillis)),
                  WorkMemory.kept(payloads.dump(DumpedValue.of(entry, nowMillis)))));
      if (replace) {
        words.add(Bytes.of("REPLACE"));
      }
      return words;
    }

    private void send(Dumped dumped, int number) {
      if (dumped.payloads().isEmpty()) {
        call.reply(out -> out.simple(number == 1 ? "NOKEY" : "OK"));
        return;
      }
      List<List<byte[]>> login = new ArrayList<>();
      if (!options.login().isEmpty()) {
        login.add(options.login());
      }
      login.add(List.of(Bytes.of("SELECT"), Bytes.of(options.database())));
      servers.send(
          options.host(),
          port(),
          options.timeoutMillis(),
          login,
          List.copyOf(dumped.payloads().values()),
          then(answers ->
              call.session()
                  .connection()
                  .execute(() -> answered(dumped, login.size(), answers, number))));
    }

    private int port() {
      String port = options.port();
      if (!port.matches("\\d{1,5}") || Integer.parseInt(port) > MAX_PORT) {
        throw unfinished("IOERR error or timeout connecting to the client");
      }
      return Integer.parseInt(port);
    }

    private void answered(Dumped dumped, int preliminary, List<String> answers, int number) {
      @Nullable String error = null;
      List<Key> taken = new ArrayList<>();
      List<Key> keys = List.copyOf(dumped.payloads().keySet());
      for (int i = 0; i < answers.size(); i++) {
        if (answers.get(i).startsWith("-")) {
          error = error == null ? answers.get(i).substring(1) : error;
        } else if (i >= preliminary) {
          taken.add(keys.get(i - preliminary));
        }
      }
      if (options.copy() || taken.isEmpty()) {
        reply(error);
      } else {
        delete(taken, dumped.versions(), error, number, MAX_WAITS);
      }
    }

    private void delete(
        List<Key> taken, WatchedKeys sent, @Nullable String error, int number, int waits) {
      Completion<List<Key>> deleted =
          then(changed -> {
            if (changed.isEmpty() || error != null) {
              reply(error);
            } else if (number == MAX_ROUNDS) {
              throw unfinished(
                  "BUSY a key was changed after every transfer, and is on both servers");
            } else {
              round(changed, true, number + 1);
            }
          });
      call.keyspace()
          .transact(
              taken,
              call.consistency(),
              Transaction.of(
                  Transaction.Kind.BOUND_HERE, view -> deleteUnchanged(taken, sent, view)),
              waits == 0
                  ? deleted
                  : Completions.orElseOn(
                      LargeCommandException.class,
                      deleted,
                      _ -> delete(taken, sent, error, number, waits - 1)));
    }

    /** An error after which the target may have some of the keys. */
    private static CommandException unfinished(String reply) {
      return new CommandException(reply, WriteOutcome.UNKNOWN);
    }

    /** Deletes the keys that are unchanged since they were sent, and returns the others. */
    private static List<Key> deleteUnchanged(
        List<Key> taken, WatchedKeys sent, Transaction.View view) {
      List<Key> changed = new ArrayList<>();
      for (Key key : taken) {
        if (sent.isTouched(key, view)) {
          changed.add(key);
        } else {
          view.update(key, DELETE);
        }
      }
      return changed;
    }

    private void reply(@Nullable String error) {
      if (error == null) {
        call.replyOk();
      } else {
        call.fail(unfinished("ERR Target instance replied with error: " + error));
      }
    }

    /** Passes a result to the next step; any failure becomes the error reply. */
    private <T> Completion<T> then(Consumer<T> next) {
      return new Completion<>() {
        @Override
        public void success(T value) {
          try {
            next.accept(value);
          } catch (RuntimeException e) {
            failure(e);
          }
        }

        @Override
        public void failure(Throwable cause) {
          if (cause instanceof IOException) {
            call.fail(unfinished("IOERR error or timeout " + cause.getMessage()));
          } else {
            call.fail(cause);
          }
        }
      };
    }
  }
}
