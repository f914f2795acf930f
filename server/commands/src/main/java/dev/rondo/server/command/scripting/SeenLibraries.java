package dev.rondo.server.command.scripting;

import dev.rondo.server.command.scripting.functions.Catalog;
import dev.rondo.server.command.scripting.functions.CatalogDraft;
import dev.rondo.server.command.scripting.functions.CatalogEdit;
import dev.rondo.server.command.scripting.functions.Libraries;
import dev.rondo.server.command.scripting.functions.LibrarySource;
import dev.rondo.server.command.scripting.runtime.Execution;
import dev.rondo.server.command.scripting.runtime.ScriptThread;
import dev.rondo.server.command.scripting.runtime.ScriptThreads;
import dev.rondo.server.metadata.Exchange;
import org.jspecify.annotations.Nullable;

/**
 * The libraries visible to a command: those of the node, plus, inside EXEC, the transaction's
 * earlier changes.
 */
final class SeenLibraries {
  private final ScriptThreads scriptThreads;
  private final Libraries libraries;
  private final Exchange exchange;

  SeenLibraries(ScriptThreads scriptThreads, Libraries libraries, Exchange exchange) {
    this.scriptThreads = scriptThreads;
    this.libraries = libraries;
    this.exchange = exchange;
  }

  Catalog catalog() {
    CatalogDraft draft = draft();
    return draft == null ? libraries.catalog() : draft.catalog();
  }

  /**
   * Checks whether a library can be loaded without REPLACE, before its code is run.
   *
   * @throws CommandException when there is one of that name
   */
  void requireNew(LibrarySource source) {
    CatalogDraft draft = draft();
    if (draft == null) {
      libraries.requireNew(source);
    } else {
      draft.requireNew(source);
    }
  }

  /** The library changes of this thread's transaction; null if there are none. */
  private @Nullable CatalogDraft draft() {
    ScriptThread scriptThread = scriptThreads.current();
    Execution execution = scriptThread == null ? null : scriptThread.execution();
    return execution == null ? null : execution.attached(CatalogDraft.class);
  }

  /**
   * Makes a change inside EXEC. The transaction may be retried, so other clients see the change
   * only after it ends.
   */
  void change(CatalogEdit edit) {
    Execution execution = FunctionCalls.execution(scriptThreads);
    execution.attached(CatalogDraft.class, () -> draft(execution)).make(edit);
  }

  private CatalogDraft draft(Execution execution) {
    CatalogDraft draft = libraries.draft();
    execution.afterCommit(() -> exchange.show(libraries.take(draft), () -> {}), 0);
    return draft;
  }
}
