package dev.rondo.server.routing;

import dev.rondo.server.command.dispatch.CommandRouting;
import dev.rondo.server.command.replies.ErrorReplies;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.session.ClientPause;
import dev.rondo.server.session.Session;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Runs the pipelined scripts of each client in order, whatever their keys. One transaction is in
 * flight at a time. The scripts that have arrived meanwhile follow as one transaction, so that they
 * share its commit. Each pipeline is used only on its client's event loop.
 */
public final class ScriptPipelines {
  /** Decides whether a script may share the transaction of an earlier one. */
  interface JoinRule {
    /**
     * Whether the next script may join.
     *
     * @param nanosPerScript how long each script of the last transaction took
     */
    boolean mayJoin(RoutedCall first, RoutedCall next, long nanosPerScript);
  }

  /**
   * On a single node, slower scripts gain nothing, and together they could reach the limits of one.
   */
  private static final long QUICK_NANOS = 20_000_000;

  /** Further scripts wait for the next transaction. */
  private static final long MAX_BYTES = 256 << 10;

  /** The errors after which a transaction has changed nothing. */
  private static final List<String> REFUSALS = List.of("EXECABORT ", "BUSY ", "CLUSTERDOWN ");

  private record Waiting(RoutedCall call, ReplyTarget target, boolean runsAlone) {}

  private final BiConsumer<RoutedCall, ReplyTarget> start;
  private final JoinRule rule;
  private final Map<Session, Deque<Waiting>> pipelines = new ConcurrentHashMap<>();

  /**
   * @param start runs a call
   */
  ScriptPipelines(BiConsumer<RoutedCall, ReplyTarget> start, JoinRule rule) {
    this.start = start;
    this.rule = rule;
  }

  /** Runs the writing scripts of a node without a cluster. */
  public static CommandRouting ofSingleNode() {
    ScriptPipelines pipelines =
        new ScriptPipelines(RoutedCall::runHere, (first, next, nanos) -> nanos < QUICK_NANOS);
    return (dispatcher, command, session, consistency, target) -> {
      RoutedCall call = new RoutedCall(dispatcher, command, session, consistency);
      if (call.keys().isEmpty()) {
        call.runHere(target);
      } else {
        pipelines.run(call, target);
      }
    };
  }

  /** Runs a script that declares keys, after the earlier ones of its client. */
  void run(RoutedCall script, ReplyTarget target) {
    Waiting waiting = new Waiting(script, target, false);
    Deque<Waiting> pipeline = pipelines.putIfAbsent(script.session, new ArrayDeque<>(0));
    if (pipeline == null) {
      start.accept(script, new Turn(List.of(waiting)));
    } else {
      pipeline.add(waiting);
    }
  }

  private Deque<Waiting> pipelineOf(Session session) {
    return Objects.requireNonNull(pipelines.get(session));
  }

  private void startNext(Session session, long nanosPerScript) {
    Deque<Waiting> pipeline = pipelineOf(session);
    if (pipeline.isEmpty()) {
      pipelines.remove(session);
      return;
    }
    ClientPause pause = pipeline.element().call().dispatcher.checks().pause();
    if (pause.mode() != ClientPause.Mode.NONE) {
      pause.whenOver(() -> session.connection().execute(() -> startNext(session, nanosPerScript)));
      return;
    }
    List<Waiting> next = take(pipeline, nanosPerScript);
    RoutedCall first = next.get(0).call();
    start.accept(
        next.size() == 1
            ? first
            : new RoutedScripts(first, next.stream().map(each -> each.call().command).toList()),
        new Turn(next));
  }

  private List<Waiting> take(Deque<Waiting> pipeline, long nanosPerScript) {
    List<Waiting> taken = new ArrayList<>(List.of(pipeline.remove()));
    RoutedCall first = taken.get(0).call();
    long bytes = first.command.sizeBytes();
    while (!pipeline.isEmpty() && !taken.get(0).runsAlone()) {
      RoutedCall next = pipeline.element().call();
      bytes += next.command.sizeBytes();
      if (bytes > MAX_BYTES
          || !next.consistency.equals(first.consistency)
          || !rule.mayJoin(first, next, nanosPerScript)) {
        break;
      }
      taken.add(pipeline.remove());
    }
    return taken;
  }

  /** Receives the outcome of the scripts in flight. */
  private final class Turn implements ReplyTarget {
    private final List<Waiting> scripts;
    private final Session session;
    private final LongSupplier nanoClock;
    private final long begunNanos;

    Turn(List<Waiting> scripts) {
      RoutedCall first = scripts.get(0).call();
      this.scripts = scripts;
      this.session = first.session;
      this.nanoClock = first.dispatcher.reports().nanoClock();
      this.begunNanos = nanoClock.getAsLong();
    }

    @Override
    public void deliver(Reply reply) {
      end(i -> target(i).deliver(reply instanceof RoutedScripts.Replies all ? all.of(i) : reply));
    }

    /** One script or one slot may be the cause. So if nothing was done, each is retried alone. */
    @Override
    public void deliverFailure(Throwable cause, Reply reply) {
      if (scripts.size() > 1
          && REFUSALS.stream().anyMatch(ErrorReplies.textOf(cause)::startsWith)) {
        session.connection().execute(this::retrySeparately);
      } else {
        end(i -> target(i).deliverFailure(cause, reply));
      }
    }

    private void retrySeparately() {
      for (int i = scripts.size() - 1; i >= 0; i--) {
        pipelineOf(session).addFirst(new Waiting(scripts.get(i).call(), target(i), true));
      }
      startNext(session, 0);
    }

    private ReplyTarget target(int script) {
      return scripts.get(script).target();
    }

    /** The next scripts start first, because a reply lets the client's later commands start. */
    private void end(IntConsumer reply) {
      session
          .connection()
          .execute(
              () -> {
                startNext(session, (nanoClock.getAsLong() - begunNanos) / scripts.size());
                IntStream.range(0, scripts.size()).forEach(reply);
              });
    }
  }
}
