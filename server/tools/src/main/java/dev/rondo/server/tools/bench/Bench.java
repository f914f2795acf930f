package dev.rondo.server.tools.bench;

import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.tools.client.ConnectionLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One run: it creates the sessions, sends the load, and reads the updated sessions back. At a fixed
 * rate the loop is open: requests are due whether or not earlier ones were answered, and latency
 * counts from then.
 */
public final class Bench {
  public static final int MAX_INTERVALS = 100_000;
  static final int MAX_PHASES = 1000;

  private static final long MAINTENANCE_NANOS = 50_000_000;
  private static final int BULK_PIPELINE = 16;
  private static final int MAX_BATCHES_PER_TICK = 4096;
  private static final int MAX_MESSAGES = 20;
  private static final long MAX_BACKLOG_BYTES = 256 << 20;
  private static final RedisValue UNSENT =
      new RedisValue.Failure("not sent: too many requests are unanswered");

  /**
   * The shape of the load.
   *
   * @param connections how many the clients share, to each server that they use
   * @param rate requests per second; 0 to send a client's next batch when its last is answered
   * @param requests after how many the load ends, unless its duration ends first
   */
  public record Load(
      int clients,
      int connections,
      int pipeline,
      int rate,
      Duration warmUp,
      Duration duration,
      long requests,
      Duration interval,
      Duration timeout) {
    /** A load without pipelining or warm-up. */
    public static Load of(int clients, int connections, int rate, Duration duration) {
      return new Load(
          clients,
          connections,
          1,
          rate,
          Duration.ZERO,
          duration,
          Long.MAX_VALUE,
          Duration.ofSeconds(1),
          Duration.ofSeconds(30));
    }
  }

  /** Is told the bounds of the measured part of a run. */
  public interface Period {
    /** The warm-up is over; must not block. */
    default void began() {}

    /** The last request has ended, and the sessions are not read back yet. */
    default void ended() {}
  }

  private final ConnectionLoop loop;
  private final Workload workload;
  private final Load load;
  private final Client[] clients;
  private final int[] openOfClient;
  private final long maxOpen;
  private final BlockingQueue<String> newPhases = new ArrayBlockingQueue<>(MAX_PHASES);
  private volatile boolean isStopped;

  // Changed only on the loop.
  private @Nullable Stage stage;
  private long open;
  private long maintainedNanos;
  private long lost;

  public Bench(ConnectionLoop loop, Routes routes, Workload workload, Load load) {
    this.loop = loop;
    this.workload = workload;
    this.load = load;
    this.openOfClient = new int[load.clients()];
    this.maxOpen = MAX_BACKLOG_BYTES / workload.requestBytes();
    this.clients = new Client[load.connections()];
    Client.Results results =
        new Client.Results() {
          @Override
          public void ended(Request request, RedisValue reply) {
            Stage current = Objects.requireNonNull(stage);
            open--;
            current.end(request, reply);
            if (--openOfClient[request.client] == 0) {
              current.idle(request.client);
            }
          }

          @Override
          public void disconnected() {
            if (stage instanceof Measurement measurement) {
              measurement.timeline.disconnected(loop.nanos());
            }
          }
        };
    Arrays.setAll(clients, i -> new Client(i, loop, routes, load.timeout().toNanos(), results));
  }

  /** Begins a named part of the run; from any thread. */
  public void beginPhase(String name) throws InterruptedException {
    newPhases.put(name);
  }

  /** Ends the load early; from any thread. */
  public void stop() {
    isStopped = true;
  }

  /** Creates the sessions. */
  public void fill() throws IOException {
    // the data of web requests includes large writes to one key, which would time out in a queue
    int pipeline = workload.mix.isWeb() ? 1 : BULK_PIPELINE;
    for (Iterator<Request> requests : workload.fill()) {
      complete(new Bulk(requests, pipeline), "cannot create the sessions: ");
    }
  }

  /** Sends the load, and passes on each interval when it is complete. */
  public BenchReport measure(Consumer<IntervalStats> progress, Period period) throws IOException {
    complete(
        new Bulk(IntStream.range(0, load.clients()).mapToObj(workload::probe).iterator(), 1),
        "cannot connect: ");
    Measurement measurement = new Measurement(progress, period);
    run(measurement);
    period.ended();
    Bulk readBack = new Bulk(workload.readBack(), BULK_PIPELINE);
    run(readBack);
    BenchReport.Writes writes =
        new BenchReport.Writes(
            measurement.acknowledged, lost, workload.updatedSessions() - readBack.succeeded);
    return measurement.timeline.report(workload.isChecked() ? writes : null, measurement.errors);
  }

  private void complete(Bulk bulk, String otherwise) throws IOException {
    run(bulk);
    if (bulk.failure != null) {
      throw new IOException(otherwise + bulk.failure);
    }
  }

  private void run(Stage next) {
    loop.runWhile(() -> {
      if (stage == null) {
        stage = next;
        IntStream.range(0, load.clients()).forEach(next::idle);
      }
      if (loop.nanos() - maintainedNanos >= MAINTENANCE_NANOS) {
        maintainedNanos = loop.nanos();
        Arrays.stream(clients).forEach(Client::maintain);
      }
      stage = next.tick() || open > 0 ? next : null;
      return stage != null;
    });
  }

  private abstract class Stage {
    /** A client has no open request. */
    abstract void idle(int client);

    /** Returns whether more requests will be due. */
    abstract boolean tick();

    abstract void ended(Request request, RedisValue reply, int lostWrites);

    final void send(int client, Request request) {
      request.client = client;
      open++;
      openOfClient[client]++;
      clients[client % clients.length].send(request);
    }

    final void end(Request request, RedisValue reply) {
      int lostWrites =
          request.session == Request.UNCHECKED ? 0 : workload.versions.check(request, reply);
      lost += lostWrites;
      ended(request, reply, lostWrites);
    }
  }

  /** Sends given requests as fast as they are answered, until one fails in spite of retries. */
  private final class Bulk extends Stage {
    private final Iterator<Request> requests;
    private final int pipeline;
    private long succeeded;
    private @Nullable String failure;

    Bulk(Iterator<Request> requests, int pipeline) {
      this.requests = requests;
      this.pipeline = pipeline;
    }

    @Override
    void idle(int client) {
      for (int i = 0;
          i < pipeline && open < maxOpen / 4 && failure == null && requests.hasNext();
          i++) {
        Request request = requests.next();
        request.insists = true;
        request.dueNanos = loop.nanos();
        send(client, request);
      }
      clients[client % clients.length].flush();
    }

    @Override
    boolean tick() {
      return false;
    }

    @Override
    void ended(Request request, RedisValue reply, int lostWrites) {
      if (reply instanceof RedisValue.Failure refusal) {
        failure = refusal.message();
      } else {
        succeeded++;
      }
    }
  }

  private final class Measurement extends Stage {
    private final long beginNanos =
        loop.nanos() / ConnectionLoop.TICK_NANOS * ConnectionLoop.TICK_NANOS;
    private final long endNanos = beginNanos + load.warmUp().plus(load.duration()).toNanos();
    private final Map<String, Long> errors = new LinkedHashMap<>();
    private final Timeline timeline;
    private final Period period;
    private int nextClient;
    private long issued;
    private long counted;
    private long acknowledged;
    private boolean hasEnded;

    Measurement(Consumer<IntervalStats> progress, Period period) {
      this.period = period;
      timeline =
          new Timeline(beginNanos + load.warmUp().toNanos(), load.interval().toNanos(), progress);
    }

    @Override
    void idle(int client) {
      if (load.rate() == 0) {
        sendBatch(client, loop.nanos());
      }
    }

    @Override
    boolean tick() {
      long now = loop.nanos();
      String phase = newPhases.poll();
      if (phase != null && !hasEnded) {
        timeline.beginPhase(phase, now);
      }
      for (int i = 0;
          load.rate() > 0 && !hasEnded && i < MAX_BATCHES_PER_TICK && nextDueNanos() <= now;
          i++) {
        sendBatch(nextClient, nextDueNanos());
        nextClient = (nextClient + 1) % load.clients();
      }
      timeline.reportComplete();
      return !hasEnded;
    }

    /** Requests are due at ticks, so that waiting for the next tick adds no latency. */
    private long nextDueNanos() {
      return beginNanos
          + issued
              * (1_000_000_000 / ConnectionLoop.TICK_NANOS)
              / load.rate()
              * ConnectionLoop.TICK_NANOS;
    }

    private void sendBatch(int client, long dueNanos) {
      if (!hasEnded && (isStopped || dueNanos >= endNanos || counted >= load.requests())) {
        hasEnded = true;
        timeline.end(Math.min(dueNanos, endNanos));
      }
      if (hasEnded) {
        return;
      }
      List<Tally> tallies = timeline.at(dueNanos);
      if (counted == 0 && !tallies.isEmpty()) {
        period.began();
      }
      for (int i = 0;
          (i < load.pipeline() && counted < load.requests()) || workload.isInVisit();
          i++) {
        Request request = workload.next();
        request.dueNanos = dueNanos;
        request.tallies = tallies;
        for (Tally tally : tallies) {
          tally.issued++;
        }
        issued++;
        counted += tallies.isEmpty() ? 0 : 1;
        if (open < maxOpen) {
          send(client, request);
        } else {
          end(request, UNSENT);
        }
      }
      clients[client % clients.length].flush();
    }

    @Override
    void ended(Request request, RedisValue reply, int lostWrites) {
      long nanos = loop.nanos() - request.dueNanos;
      for (Tally tally : request.tallies) {
        tally.add(nanos, reply, request.isMissing, lostWrites);
      }
      if (!(reply instanceof RedisValue.Failure failure)) {
        acknowledged += request.session != Request.UNCHECKED && !request.isRead ? 1 : 0;
      } else if (!request.tallies.isEmpty()) {
        boolean isListed = errors.size() < MAX_MESSAGES || errors.containsKey(failure.message());
        errors.merge(isListed ? failure.message() : "other errors", 1L, Long::sum);
      }
    }
  }
}
