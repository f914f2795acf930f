package dev.rondo.server.command.sort;

import static dev.rondo.server.command.table.CommandFlag.DENYOOM;
import static dev.rondo.server.command.table.CommandFlag.READONLY;
import static dev.rondo.server.command.table.CommandFlag.WHOLE_KEYSPACE;
import static dev.rondo.server.command.table.CommandFlag.WRITE;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Events;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.WorkCharge;
import dev.rondo.server.command.lists.ListItems;
import dev.rondo.server.command.table.CommandGroup;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.KeySpec;
import dev.rondo.server.command.table.KeySpec.Unknown;
import dev.rondo.server.command.table.KeyUse;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * SORT and SORT_RO.
 *
 * <p>The keys of BY and GET patterns depend on the source's items, so the source is read first.
 * Then one transaction reads the source and those keys. If the source refers to other keys by then,
 * the command is retried.
 */
public final class SortCommands {
  /** The maximum number of attempts. */
  private static final int MAX_ATTEMPTS = 16;

  private static final KeyUse SORTED = new KeyUse(1, List.of("RO", "access"));

  private static final String COMPLEXITY =
      "O(N+M*log(M)) with N items, M of them answered; O(N) when nothing is sorted";

  /** The declarations of these commands. */
  public List<CommandSpec> rows() {
    return List.of(
        CommandSpec.named("sort", -2, CommandGroup.GENERIC, call -> sort(call, true))
            .flags(WRITE, DENYOOM, WHOLE_KEYSPACE)
            .categories("dangerous", "list", "set", "sortedset")
            .withoutGroupCategory()
            .keys(
                KeySpec.one("RO", "access"),
                unknown("RO", "access")
                    .withNotes(
                        "For the optional BY/GET keyword. It is marked 'unknown' because the key"
                            + " names derive from the content of the key we sort"),
                unknown("OW", "update")
                    .withNotes(
                        "For the optional STORE keyword. It is marked 'unknown' because the"
                            + " keyword can appear anywhere in the argument array"))
            .movableKeys(SortCommands::keyUses)
            .readsUnnamedKeys(SortCommands::optionReadingOtherKeys)
            .complexity(COMPLEXITY)
            .summary("Sorts a list, a set or a sorted set, and may store the result."),
        CommandSpec.named("sort_ro", -2, CommandGroup.GENERIC, call -> sort(call, false))
            .flags(READONLY, WHOLE_KEYSPACE)
            .categories("dangerous", "list", "set", "sortedset")
            .withoutGroupCategory()
            .keys(
                KeySpec.one("RO", "access"),
                unknown("RO", "access")
                    .withNotes(
                        "For the optional BY/GET keyword. It is marked 'unknown' because the key"
                            + " names derive from the content of the key we sort"))
            .movableKeys(_ -> List.of(SORTED))
            .readsUnnamedKeys(SortCommands::optionReadingOtherKeys)
            .since("7.0.0")
            .complexity(COMPLEXITY)
            .summary("Sorts a list, a set or a sorted set."));
  }

  private static KeySpec unknown(String... flags) {
    return new KeySpec(Set.of(flags), new Unknown(), new Unknown(), null);
  }

  /** The source key and the STORE key; if STORE is repeated, the last one wins. */
  private static List<KeyUse> keyUses(byte[][] arguments) {
    int target = 0;
    for (Arguments in = new Arguments(arguments, 2); in.remaining() > 1; ) {
      switch (in.nextWord()) {
        case "LIMIT" -> in.skip(2);
        case "BY", "GET" -> in.skip(1);
        case "STORE" -> target = in.skip(1);
        default -> {}
      }
    }
    return target == 0
        ? List.of(SORTED)
        : List.of(SORTED, new KeyUse(target, List.of("OW", "update")));
  }

  /** BY with a pattern, and any GET, read keys derived from the source's items. */
  private static Optional<String> optionReadingOtherKeys(byte[][] arguments) {
    for (Arguments in = new Arguments(arguments, 2); in.remaining() > 1; ) {
      switch (in.nextWord()) {
        case "LIMIT" -> in.skip(2);
        case "STORE" -> in.skip(1);
        case "GET" -> {
          return Optional.of("GET");
        }
        case "BY" -> {
          if (new SortPattern(in.next()).hasStar()) {
            return Optional.of("BY");
          }
        }
        default -> {}
      }
    }
    return Optional.empty();
  }

  private static void sort(Invocation call, boolean mayStore) {
    SortQuery query = SortQuery.parse(call.arguments(), mayStore);
    boolean readsOtherKeys = query.patterns().stream().anyMatch(SortPattern::hasStar);
    if (readsOtherKeys) {
      new Run(call, query).readSource();
    } else {
      new Run(call, query).sortWith(Set.of());
    }
  }

  /** One call of SORT, including its retries. */
  private static final class Run {
    private final Invocation call;
    private final SortQuery query;
    private final int database;
    private final Key source;
    private int attempts;

    Run(Invocation call, SortQuery query) {
      this.call = call;
      this.query = query;
      this.database = call.session().database();
      this.source = call.key(1);
    }

    void readSource() {
      call.keyspace()
          .read(
              source,
              true,
              call.consistency(),
              new Step<@Nullable Entry>() {
                @Override
                public void success(@Nullable Entry entry) {
                  attempt(() ->
                      sortWith(
                          WorkCharge.during(call, () -> Sorting.keys(query, database, entry))));
                }
              });
    }

    /** Sorts if the patterns refer only to these keys; otherwise retries. */
    void sortWith(Set<Key> patternKeys) {
      Set<Key> keys = new LinkedHashSet<>(patternKeys);
      keys.add(source);
      if (query.isStored()) {
        keys.add(call.key(query.target()));
      }
      Transaction.Kind kind = query.isStored() ? Transaction.Kind.WRITES : Transaction.Kind.READS;
      call.transact(
          List.copyOf(keys),
          Transaction.of(kind, view -> sorted(view, keys)),
          new Step<Optional<List<Optional<byte[]>>>>() {
            @Override
            public void success(Optional<List<Optional<byte[]>>> sorted) {
              if (sorted.isPresent()) {
                call.answering(Run.this::write).success(sorted.get());
              } else {
                attempt(Run.this::again);
              }
            }
          });
    }

    private void again() {
      if (++attempts == MAX_ATTEMPTS) {
        throw CommandException.refusal(
            "ERR the key was changed again and again while it was sorted");
      }
      readSource();
    }

    /** Empty if the source refers to other keys than expected. */
    private Optional<List<Optional<byte[]>>> sorted(Transaction.View view, Set<Key> keys) {
      Entry entry = view.read(source);
      if (!keys.containsAll(Sorting.keys(query, database, entry))) {
        return Optional.empty();
      }
      if (entry == null) {
        view.happened(source, KeyEvent.MISSED);
      }
      List<Optional<byte[]>> sorted = new Sorting(query, database, view).sorted(entry);
      if (query.isStored()) {
        view.update(call.key(query.target()), storing(sorted));
      }
      return Optional.of(sorted);
    }

    private void write(List<Optional<byte[]>> sorted, ReplyWriter out) {
      if (query.isStored()) {
        out.integer(sorted.size());
        return;
      }
      out.array(sorted.size());
      for (Optional<byte[]> value : sorted) {
        if (value.isPresent()) {
          out.bulk(value.get());
        } else {
          out.nil();
        }
      }
    }

    /** Turns a failure into the error reply, as for a synchronous handler. */
    private void attempt(Runnable step) {
      try {
        step.run();
      } catch (RuntimeException e) {
        call.fail(e);
      }
    }

    /** A step whose failure fails the call. */
    private abstract class Step<T extends @Nullable Object> implements Completion<T> {
      @Override
      public void failure(Throwable cause) {
        call.fail(cause);
      }
    }
  }

  /** Replaces a key of any type with a list of the values, or deletes it if there are none. */
  private static Update<Boolean> storing(List<Optional<byte[]>> values) {
    List<byte[]> items = new ArrayList<>(values.size());
    values.forEach(value -> items.add(value.orElseGet(() -> new byte[0])));
    ElementEdits edits = ListItems.EMPTY.pushing(items, false);
    return Update.ofVersion((_, _) ->
        items.isEmpty()
            ? Change.delete(true)
            : Change.putCollection(true, DataType.LIST, edits).as(Events.SORTSTORE));
  }
}
