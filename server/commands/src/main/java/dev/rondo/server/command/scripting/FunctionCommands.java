package dev.rondo.server.command.scripting;

import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.scripting.functions.CatalogEdit;
import dev.rondo.server.command.scripting.functions.Libraries;
import dev.rondo.server.command.scripting.functions.Library;
import dev.rondo.server.command.scripting.functions.LibrarySource;
import dev.rondo.server.command.scripting.runtime.Script;
import dev.rondo.server.command.scripting.runtime.ScriptThread;
import dev.rondo.server.command.scripting.runtime.ScriptThreads;
import dev.rondo.server.command.scripting.runtime.ScriptTransactions;
import dev.rondo.server.metadata.Exchange;
import dev.rondo.server.redis.rdb.BadPayloadException;
import dev.rondo.server.redis.rdb.FunctionPayload;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.GlobPattern;
import java.util.List;
import java.util.Optional;

/** The subcommands of FUNCTION. */
final class FunctionCommands {
  private static final String ENGINE = "LUA";

  private final ScriptThreads scriptThreads;
  private final ScriptTransactions transactions;
  private final Libraries libraries;
  private final SeenLibraries seen;
  private final Exchange exchange;
  private final LibraryLoader loader;

  FunctionCommands(
      ScriptThreads scriptThreads,
      ScriptTransactions transactions,
      Libraries libraries,
      SeenLibraries seen,
      Exchange exchange,
      LibraryLoader loader) {
    this.scriptThreads = scriptThreads;
    this.transactions = transactions;
    this.libraries = libraries;
    this.seen = seen;
    this.exchange = exchange;
    this.loader = loader;
  }

  // Subcommands that change libraries.

  /** Prepares an edit on a script thread, loading libraries as needed. */
  private interface EditFactory {
    CatalogEdit edit();
  }

  void load(Invocation call) {
    Arguments in = new Arguments(call.arguments(), 2);
    boolean replace = false;
    while (in.take("REPLACE", 1)) {
      replace = true;
    }
    if (in.remaining() > 1) {
      throw CommandException.refusal("ERR Unknown option given: " + in.nextText());
    }
    LibrarySource source = LibrarySource.of(in.next());
    boolean inPlace = replace;
    change(
        call,
        () -> {
          if (!inPlace) {
            seen.requireNew(source);
          }
          return CatalogEdit.load(load(source), inPlace);
        },
        out -> out.bulk(source.name()));
  }

  private Library load(LibrarySource source) {
    ScriptThread scriptThread = scriptThreads.current();
    if (scriptThread == null) {
      throw new IllegalStateException("a library outside of a script thread");
    }
    return loader.load(scriptThread.lua(), source, FunctionCalls.execution(scriptThreads));
  }

  void delete(Invocation call) {
    String name = call.text(2);
    change(call, () -> CatalogEdit.delete(name), ReplyWriter::ok);
  }

  void flush(Invocation call) {
    if (call.argumentCount() > 3) {
      throw unknown(call);
    }
    Arguments in = new Arguments(call.arguments(), 2);
    if (in.hasNext() && !in.take("SYNC") && !in.take("ASYNC")) {
      throw CommandException.refusal("ERR FUNCTION FLUSH only supports SYNC|ASYNC option");
    }
    change(call, CatalogEdit::flush, ReplyWriter::ok);
  }

  void restore(Invocation call) {
    if (call.argumentCount() > 4) {
      throw unknown(call);
    }
    CatalogEdit.Policy policy = policy(call);
    List<byte[]> texts = texts(call.argument(2));
    change(
        call,
        () ->
            CatalogEdit.restore(
                texts.stream().map(text -> load(LibrarySource.of(text))).toList(), policy),
        ReplyWriter::ok);
  }

  private static List<byte[]> texts(byte[] payload) {
    try {
      return FunctionPayload.restore(payload);
    } catch (BadPayloadException e) {
      throw CommandException.refusal(e.getMessage());
    }
  }

  private static CatalogEdit.Policy policy(Invocation call) {
    Arguments in = new Arguments(call.arguments(), 3);
    CatalogEdit.Policy policy =
        in.hasNext() ? in.take(CatalogEdit.Policy.values()) : CatalogEdit.Policy.APPEND;
    if (policy == null) {
      throw CommandException.refusal(
          "ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.");
    }
    return policy;
  }

  private static CommandException unknown(Invocation call) {
    return CommandException.refusal(
        "ERR unknown subcommand or wrong number of arguments for '%s'. Try FUNCTION HELP."
            .formatted(call.text(1)));
  }

  /** Makes a change on a script thread, sends it to all nodes, and replies. */
  private void change(Invocation call, EditFactory factory, Reply reply) {
    if (!call.mayWait()) {
      seen.change(factory.edit());
      call.reply(reply);
      return;
    }
    Transaction<CatalogEdit> work = _ -> factory.edit();
    transactions.transact(
        call.keyspace(),
        List.of(),
        call.consistency(),
        work,
        Completions.of(
            edit -> {
              try {
                exchange.show(libraries.make(edit), () -> call.reply(reply));
              } catch (RuntimeException e) {
                call.fail(e);
              }
            },
            cause -> call.fail(cause)));
  }

  // Subcommands that inspect libraries.

  void dump(Invocation call) {
    byte[] payload =
        FunctionPayload.dump(seen.catalog().libraries().stream().map(Library::body).toList());
    call.reply(out -> out.bulk(payload));
  }

  void list(Invocation call) {
    boolean withCode = false;
    GlobPattern pattern = null;
    for (Arguments in = new Arguments(call.arguments(), 2); in.hasNext(); ) {
      if (!withCode && in.take("WITHCODE")) {
        withCode = true;
      } else if (pattern == null && in.take("LIBRARYNAME")) {
        if (!in.hasNext()) {
          throw CommandException.refusal("ERR library name argument was not given");
        }
        pattern = GlobPattern.compile(in.next(), true);
      } else {
        throw CommandException.refusal("ERR Unknown argument " + in.nextText());
      }
    }
    GlobPattern wanted = pattern;
    boolean code = withCode;
    List<Library> shown =
        seen.catalog().libraries().stream()
            .filter(library -> wanted == null || wanted.matches(Bytes.of(library.name())))
            .toList();
    call.reply(out -> {
      out.array(shown.size());
      shown.forEach(library -> show(library, code, out));
    });
  }

  private static void show(Library library, boolean withCode, ReplyWriter out) {
    out.map(withCode ? 4 : 3);
    out.bulk("library_name");
    out.bulk(library.name());
    out.bulk("engine");
    out.bulk(ENGINE);
    out.bulk("functions");
    out.array(library.functions().size());
    for (Library.Function function : library.functions()) {
      out.map(3);
      out.bulk("name");
      out.bulk(function.name());
      out.bulk("description");
      Optional.ofNullable(function.description())
          .map(Bytes::of)
          .ifPresentOrElse(out::bulk, out::nil);
      out.bulk("flags");
      List<Script.Flag> flags = function.flags().stream().sorted().toList();
      out.set(flags.size());
      flags.forEach(flag -> out.simple(flag.redisName()));
    }
    if (withCode) {
      out.bulk("library_code");
      out.bulk(library.body());
    }
  }

  // Subcommands for running functions.

  void kill(Invocation call) {
    new KillCommand(scriptThreads, true).handle(call);
  }

  void stats(Invocation call) {
    Optional<ScriptThreads.RunningFunction> running = scriptThreads.runningFunction();
    List<Library> all = seen.catalog().libraries();
    call.reply(out -> {
      out.map(2);
      out.bulk("running_script");
      running.ifPresentOrElse(function -> show(function, out), out::nil);
      out.bulk("engines");
      out.map(1);
      out.bulk(ENGINE);
      out.map(2);
      out.bulk("libraries_count");
      out.integer(all.size());
      out.bulk("functions_count");
      out.integer(all.stream().mapToInt(library -> library.functions().size()).sum());
    });
  }

  private static void show(ScriptThreads.RunningFunction running, ReplyWriter out) {
    out.map(3);
    out.bulk("name");
    out.bulk(running.what().name());
    out.bulk("command");
    out.array(running.what().command().size());
    running.what().command().forEach(out::bulk);
    out.bulk("duration_ms");
    out.integer(running.millis());
  }
}
