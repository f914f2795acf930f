package dev.rondo.server.simulation;

import dev.rondo.cluster.Level;
import dev.rondo.resp.InlineArguments;
import dev.rondo.resp.ReplyBuffer;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.dispatch.Dispatcher;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.config.consistency.ConsistencyChoice;
import dev.rondo.server.edge.net.Lanes;
import dev.rondo.server.edge.net.PipelineOrder;
import dev.rondo.server.session.ClientConnection;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.TrackingOptions;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A client's connection to one run of a node. It has an event loop of that node, but no socket. */
final class SimConnection implements ClientConnection {
  /** Forwarded commands name their client's address, so the other node finds its witness. */
  private static final Pattern ADDRESS = Pattern.compile("client:(\\d+)/");

  /** The messages that the client has received, in RESP. */
  final List<String> pushed = new ArrayList<>();

  /** Runs when the node closes the connection, which only a subscriber must expect. */
  Runnable whenClosed =
      () -> {
        throw new AssertionError("a node closes the connection of an orderly client");
      };

  private final SimMember member;
  private final Witnesses witnesses;
  private final int number;
  private final Dispatcher dispatcher;
  private final Session session;
  private final PipelineOrder order;
  private ConsistencyChoice levels;
  private final Queue<Request> unsent = new ArrayDeque<>();
  private final List<Request> open = new ArrayList<>();

  /** As in a real connection, an immediate reply does not start the next request recursively. */
  private boolean isDispatching;

  private boolean isGathering;

  private final class Request implements ReplyTarget {
    final Command command;
    final Consumer<Answer> answered;
    Lanes.@Nullable InFlightCommand place;
    boolean isDelivered;
    boolean isCancelled;

    Request(String line, Consumer<Answer> answered) {
      this.command = dispatcher.table().command(InlineArguments.split(SimCommand.bytes(line)));
      this.answered = answered;
    }

    @Override
    public void deliver(Reply reply) {
      isDelivered = true;
      ReplyBuffer buffer = ReplyBuffer.onHeap();
      reply.writeTo(new ReplyWriter(buffer, session.respVersion()));
      Answer answer = Answer.of(buffer.takeBytes());
      buffer.release();
      member.reply(command.replyNeedsCommit(session.database(), member.store()), () -> end(answer));
    }

    @Override
    public boolean isCancelled() {
      return isCancelled;
    }

    @Override
    public void deliverFailure(Throwable cause, Reply reply) {
      if (PipelineOrder.cancelsLater(cause)) {
        Stream.concat(open.stream(), unsent.stream()).forEach(later -> later.isCancelled = true);
      }
      deliver(reply);
    }

    private void end(Answer answer) {
      if (!open.remove(this)) {
        throw new AssertionError("answered twice, now with " + answer);
      }
      if (place != null) {
        order.end(place);
      }
      answered.accept(answer);
      startNext();
    }
  }

  SimConnection(
      SimMember member, SimFrontEnd frontEnd, Witnesses witnesses, Witness witness, Level level) {
    this.member = member;
    this.witnesses = witnesses;
    this.number = witnesses.add(witness);
    this.dispatcher = frontEnd.dispatcher();
    this.session = frontEnd.newSession(number, this);
    this.order =
        new PipelineOrder(session, dispatcher, () -> member.pipelineOrder, this::startNext);
    this.levels = new ConsistencyChoice(level, level);
  }

  /** The connection for which a request was forwarded; 0 for none. */
  static int numberIn(byte[] request) {
    Matcher address = ADDRESS.matcher(new String(request, StandardCharsets.ISO_8859_1));
    return address.find() ? Integer.parseInt(address.group(1)) : 0;
  }

  /** Gives reads another level than writes. */
  SimConnection readingAt(Level level) {
    levels = new ConsistencyChoice(level, levels.write());
    return this;
  }

  /** Sends commands as a pipeline; the last one's answer is passed on. */
  void send(List<String> lines, Consumer<Answer> answered) {
    lines.subList(0, lines.size() - 1).forEach(line -> unsent.add(new Request(line, _ -> {})));
    unsent.add(new Request(lines.getLast(), answered));
    startNext();
  }

  /** Lets the commands that a task sends arrive in one packet. */
  void together(Runnable sending) {
    isGathering = true;
    sending.run();
    isGathering = false;
    startNext();
  }

  private void startNext() {
    if (isGathering) {
      return;
    }
    if (unsent.isEmpty() && open.isEmpty()) {
      member.isIdle(this);
      return;
    }
    member.isBusy(this);
    execute(() -> {
      order.startQueued((_, _) -> true);
      if (!isDispatching) {
        dispatchUnsent();
      }
    });
  }

  private void dispatchUnsent() {
    isDispatching = true;
    while (!unsent.isEmpty() && (open.isEmpty() || order.mayOverlap(unsent.element().command))) {
      Request next = unsent.remove();
      open.add(next);
      Command following = unsent.isEmpty() ? null : unsent.element().command;
      order.dispatch(next.command, following, levels, next, open.size() > 1);
      if (!next.isDelivered) {
        next.place = order.begin(next.command);
      }
    }
    isDispatching = false;
  }

  /** As CLIENT TRACKING ON BCAST, without the invalidations. Such a client needs no tracker. */
  void track() {
    session
        .caching()
        .tracking(new TrackingOptions(0, true, false, false, false, List.of("")), null);
  }

  /** The process has ended. */
  void breakOff() {
    open.addAll(unsent);
    unsent.clear();
    open.forEach(request -> request.answered.accept(Answer.BROKEN_OFF));
    open.clear();
  }

  @Override
  public void execute(Runnable task) {
    member.machine.onLoop(number, () -> witnesses.during(number, task));
  }

  @Override
  public void executeLater(Runnable task) {
    var _ = member.machine.scheduler().schedule(0, () -> execute(task));
  }

  @Override
  public String remoteAddress() {
    return "client:" + number + "/";
  }

  @Override
  public String localAddress() {
    return member.machine.address().toString();
  }

  @Override
  public void push(Consumer<ReplyWriter> message) {
    ReplyBuffer buffer = ReplyBuffer.onHeap();
    message.accept(new ReplyWriter(buffer, session.respVersion()));
    pushed.add(new String(buffer.takeBytes(), StandardCharsets.ISO_8859_1));
    buffer.release();
  }

  @Override
  public void closeAfterReplies() {
    closeNow();
  }

  @Override
  public void closeNow() {
    whenClosed.run();
  }

  @Override
  public long queryBufferBytes() {
    return 0;
  }

  @Override
  public long outputBufferBytes() {
    return 0;
  }
}
