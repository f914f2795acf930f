package dev.rondo.server.admin.status;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.region.RegionLag;
import dev.rondo.server.admin.doctor.Layout;
import dev.rondo.server.admin.metrics.AdminServer.Health;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The HTTP endpoints with which monitoring, load balancers and Kubernetes ask for a node's state.
 */
public final class Probes {
  private static final long LOOP_SECONDS = 2;
  private static final Pattern FROM = Pattern.compile("(?:^|&)from=([^&]*)");
  private static final Pattern MAX_LAG = Pattern.compile("(?:^|&)max-lag=([^&]*)");

  private final Supplier<Service> service;
  private final BooleanSupplier isDiskWritable;
  private final BooleanSupplier isAtMaxClients;
  private final BooleanSupplier isCold;
  private final Supplier<List<RegionLag>> lags;
  private final Supplier<Layout> layouts;
  private final List<Executor> loops;

  /** The latest task of each event loop. A loop that hangs gets no further ones. */
  @GuardedBy("this")
  private final Map<Executor, CompletableFuture<?>> tasks = new HashMap<>();

  public Probes(
      Supplier<Service> service,
      BooleanSupplier isDiskWritable,
      BooleanSupplier isAtMaxClients,
      Supplier<Layout> layouts,
      List<Executor> loops,
      BooleanSupplier isCold,
      Supplier<List<RegionLag>> lags) {
    this.lags = lags;
    this.isCold = isCold;
    this.layouts = layouts;
    this.service = service;
    this.isDiskWritable = isDiskWritable;
    this.isAtMaxClients = isAtMaxClients;
    this.loops = loops;
  }

  /** Each takes the query of its request. */
  public Map<String, Function<String, Health>> byPath() {
    return Map.of(
        "/health", _ -> health(), "/ready", this::ready, "/up", _ -> up(), "/live", _ -> live());
  }

  /** Whether reads and writes work. */
  Health health() {
    Health readable = readable();
    if (!readable.healthy()) {
      return readable;
    } else if (!isDiskWritable.getAsBoolean()) {
      return new Health(false, "the disk is full or failed: reads and deletes only");
    }
    Service now = service.get();
    return new Health(now.writes(), now.text());
  }

  /** Whether clients should use this node. With a full disk they can still read and delete. */
  Health ready() {
    Health readable = readable();
    return readable.healthy() && isCold.getAsBoolean()
        ? new Health(false, "this node is warming up")
        : readable;
  }

  /**
   * As {@link #ready()}; with {@code max-lag=SECONDS}, the region must also have the others' older
   * writes. Each {@code from=REGION} names a region that counts; without one, all do.
   */
  Health ready(String query) {
    Matcher limit = MAX_LAG.matcher(query);
    if (!limit.find()) {
      return ready();
    } else if (!limit.group(1).matches("\\d{1,9}(\\.\\d{1,9})?")) {
      return new Health(false, "max-lag must be a number of seconds");
    }
    long maxMillis = Math.round(1000 * Double.parseDouble(limit.group(1)));
    List<RegionLag> all = lags.get();
    List<String> names = all.stream().map(lag -> lag.region().name()).toList();
    List<String> from;
    try {
      from =
          FROM.matcher(query)
              .results()
              .map(match -> URLDecoder.decode(match.group(1), StandardCharsets.UTF_8))
              .toList();
    } catch (IllegalArgumentException malformed) {
      return new Health(false, "from has a malformed escape");
    }
    if (!names.containsAll(from)) {
      return new Health(false, "from must name another region: " + String.join(", ", names));
    }
    return all.stream()
        .filter(lag -> from.isEmpty() || from.contains(lag.region().name()))
        .filter(lag -> lag.exceeds(maxMillis))
        .findFirst()
        .map(lag ->
            new Health(false, "this region is too far behind '%s'".formatted(lag.region().name())))
        .orElseGet(this::ready);
  }

  private Health readable() {
    Health live = live();
    if (live.healthy() && isAtMaxClients.getAsBoolean()) {
      return new Health(false, "maxclients is reached");
    }
    Service now = service.get();
    return live.healthy() ? new Health(now.reads(), now.text()) : live;
  }

  /**
   * Whether it is ready, and quorums can rely on it. A disruption budget that counts such nodes
   * keeps the majority. If no node is up, clients need those that are ready.
   */
  Health up() {
    Health ready = ready();
    Layout layout = layouts.get();
    boolean counts =
        layout.isPlaced(layout.self())
            ? layout.own().state() == Layout.State.UP
            : layout.isStable();
    return !ready.healthy()
            || counts
            || layout.nodes().stream().noneMatch(node -> node.state() == Layout.State.UP)
        ? ready
        : new Health(false, "this node does not have all its data, or refuses writes");
  }

  /**
   * Whether all event loops run. It ignores other nodes and the disk, which a restart cannot
   * repair.
   */
  Health live() {
    try {
      for (Executor loop : loops) {
        taskOf(loop).get(LOOP_SECONDS, TimeUnit.SECONDS);
      }
    } catch (TimeoutException _) {
      return new Health(false, "an event loop hangs");
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return new Health(false, Service.STOPPING.text());
    } catch (RejectedExecutionException | ExecutionException _) {
      return new Health(false, "the event loops have ended");
    }
    return new Health(true, "running");
  }

  private synchronized CompletableFuture<?> taskOf(Executor loop) {
    return tasks.compute(
        loop,
        (_, last) ->
            last == null || last.isDone() ? CompletableFuture.runAsync(() -> {}, loop) : last);
  }
}
