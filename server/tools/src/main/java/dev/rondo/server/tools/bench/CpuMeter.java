package dev.rondo.server.tools.bench;

import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.redis.reply.ServerErrorException;
import dev.rondo.server.tools.client.ClusterMaster;
import dev.rondo.server.tools.client.RedisConnection;
import dev.rondo.server.tools.client.ServerInfo;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the CPU time of all servers from INFO at both ends of a measurement. A sum that lacks a
 * server would mislead, so any failure leaves the run without a figure, and the log says why.
 */
public final class CpuMeter implements Bench.Period {
  private static final int TIMEOUT_MILLIS = 5000;
  private static final int MAX_ADDRESSES = 2000;
  private static final Pattern REPLICA = Pattern.compile("ip=([^,]+),port=(\\d{1,5})(,.*)?");

  private final Consumer<String> log;

  /** By their run ids, because a server may have several addresses. */
  private final Map<String, ServerAddress> servers = new HashMap<>();

  private long eventLoops;
  private @Nullable Long replicas;
  private volatile @Nullable Long compressionPercent;
  private volatile @Nullable CompletableFuture<Double> secondsBefore;
  private double seconds = Double.NaN;

  /** Finds the members of a cluster and the replicas of Redis, beginning at the given servers. */
  public CpuMeter(Collection<ServerAddress> seeds, Consumer<String> log) {
    this.log = log;
    try {
      discover(seeds);
    } catch (IOException e) {
      giveUp(e);
    }
  }

  private void giveUp(Throwable cause) {
    servers.clear();
    log.accept("the CPU time of the servers is unknown: " + cause.getMessage());
  }

  private void discover(Collection<ServerAddress> seeds) throws IOException {
    Queue<ServerAddress> waiting = new ArrayDeque<>(seeds);
    Set<String> visited = new HashSet<>();
    while (!waiting.isEmpty()) {
      ServerAddress address = waiting.remove().withTimeout(TIMEOUT_MILLIS);
      if (visited.size() == MAX_ADDRESSES) {
        throw new IOException("there are too many");
      } else if (visited.add(address.toString())) {
        waiting.addAll(visit(address));
      }
    }
  }

  /** Returns the other servers that this one knows. */
  private List<ServerAddress> visit(ServerAddress address) throws IOException {
    try (RedisConnection connection = RedisConnection.open(address)) {
      ServerInfo info = ServerInfo.ask(connection);
      if (servers.putIfAbsent(info.runId(), address) != null) {
        return List.of();
      }
      eventLoops +=
          info.fields().keySet().stream().filter(f -> f.matches("io_thread_\\d+")).count();
      List<ServerAddress> others = new ArrayList<>();
      if (info.isRondo()) {
        others.addAll(members(connection, info, address));
        replicas = others.isEmpty() ? Long.valueOf(1) : replicas(connection);
      } else if (info.isRedisCluster()) {
        ClusterMaster.all(connection, address).forEach(master -> others.add(master.address()));
      }
      for (int i = 0; info.fields().containsKey("slave" + i); i++) {
        Matcher replica = REPLICA.matcher(info.text("slave" + i));
        if (replica.matches()) {
          others.add(address.at(replica.group(1), Integer.parseInt(replica.group(2))));
        }
      }
      return Collections.unmodifiableList(others);
    }
  }

  /** None if the node is alone: then the address that it announces need not be reachable. */
  private static List<ServerAddress> members(
      RedisConnection connection, ServerInfo info, ServerAddress asked) throws IOException {
    List<ServerAddress> members = new ArrayList<>();
    if (info.text("cluster_enabled").equals("1") || info.text("rondo_as_one_server").equals("1")) {
      for (RedisValue member : connection.call("CLUSTER", "MEMBERS").items()) {
        Map<String, RedisValue> fields = member.fields();
        if (String.valueOf(fields.get("status")).equals("live")
            && fields.get("port") instanceof RedisValue.Whole port) {
          members.add(asked.at(String.valueOf(fields.get("ip")), (int) port.value()));
        }
      }
    }
    return members.size() > 1 ? members : List.of();
  }

  private static @Nullable Long replicas(RedisConnection connection) throws IOException {
    try {
      String name = "cluster-replicas";
      String value = String.valueOf(connection.call("CONFIG", "GET", name).fields().get(name));
      return value.matches("\\d{1,2}") ? Long.valueOf(value) : null;
    } catch (ServerErrorException notAllowed) {
      return null; // only rondo plan needs it, and says so
    }
  }

  private double usedSeconds() throws IOException {
    double sum = 0;
    List<Long> percents = new ArrayList<>();
    for (Map.Entry<String, ServerAddress> server : servers.entrySet()) {
      try (RedisConnection connection = RedisConnection.open(server.getValue())) {
        ServerInfo info = ServerInfo.ask(connection);
        if (!info.runId().equals(server.getKey())) {
          throw new IOException(server.getValue() + " has restarted");
        }
        sum += Double.parseDouble(info.text("used_cpu_sys"));
        sum += Double.parseDouble(info.text("used_cpu_user"));
        String ratio = info.fields().get("rondo_compression_ratio");
        if (ratio != null) {
          percents.add(Math.round(100 * Double.parseDouble(ratio)));
        }
      } catch (NumberFormatException e) {
        throw new IOException(server.getValue() + " does not report it", e);
      }
    }
    compressionPercent = percents.stream().min(Long::compare).orElse(null);
    return sum;
  }

  /** Asks on another thread, because the caller sends the load. */
  @Override
  public void began() {
    CompletableFuture<Double> answer = new CompletableFuture<>();
    secondsBefore = answer;
    Runnable ask =
        () -> {
          try {
            answer.complete(usedSeconds());
          } catch (IOException | RuntimeException e) {
            answer.completeExceptionally(e);
          }
        };
    Thread.ofVirtual().name("rondo-cpu-meter").start(ask);
  }

  @Override
  public void ended() {
    CompletableFuture<Double> before = secondsBefore;
    try {
      if (before != null) {
        seconds = -before.join() + usedSeconds();
      }
    } catch (CompletionException e) {
      giveUp(e.getCause() == null ? e : e.getCause());
    } catch (IOException e) {
      giveUp(e);
    }
  }

  /** The result of a run that has ended; null if it is unknown. */
  public @Nullable CpuCost use(IntervalStats total, CpuCost.Traffic traffic) {
    if (servers.isEmpty() || Double.isNaN(seconds) || total.requests() == 0) {
      return null;
    }
    return new CpuCost(
        servers.size(),
        Math.round(seconds * 1e9 / total.requests()),
        Math.round(total.perSecond()),
        100 * total.errors() / total.requests(),
        eventLoops,
        replicas,
        compressionPercent,
        traffic);
  }
}
