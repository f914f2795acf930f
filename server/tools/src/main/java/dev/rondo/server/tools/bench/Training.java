package dev.rondo.server.tools.bench;

import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.client.NettyConnectionLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The training run of {@code rondo prepare}. The JVM of one node records which classes it loads and
 * which branches it takes. Code that is compiled from such a profile is discarded at the first
 * branch that the profile lacks, so the run has a bulk load, all workloads, a light and a full
 * load, and the restart of another node.
 */
public final class Training {
  private static final int RECORDER = 0;
  private static final int RESTARTED = 2;
  private static final int CLIENTS = 24;
  private static final int SHARED_CONNECTIONS = 4;
  private static final int SESSIONS = 20_000;
  private static final int WEB_SESSIONS = 500;
  private static final int LIGHT_RATE = 2000;

  private final TrainingCluster cluster;
  private final RandomGenerator random;
  private final Consumer<String> log;

  private Training(TrainingCluster cluster, RandomGenerator random, Consumer<String> log) {
    this.cluster = cluster;
    this.random = random;
    this.log = log;
  }

  /**
   * Returns when the recording node has ended.
   *
   * @param directory the working directory of the nodes
   * @param recorderOptions the JVM options of the recording node
   * @param peerOptions those of the other nodes
   */
  public static void run(
      Path launcher,
      Path directory,
      String recorderOptions,
      String peerOptions,
      Consumer<String> log)
      throws IOException, InterruptedException {
    RandomGenerator random = new SplittableRandom();
    List<String> options = List.of(recorderOptions, peerOptions, peerOptions);
    try (TrainingCluster cluster = new TrainingCluster(launcher, directory, options, random)) {
      Runtime.getRuntime().addShutdownHook(new Thread(cluster::close, "rondo-stop"));
      new Training(cluster, random, log).train();
    }
  }

  private void train() throws IOException, InterruptedException {
    log.accept("starting a private cluster");
    cluster.startAll();
    log.accept("sending the workloads");
    Workload strings = Workload.of(Workload.Mix.STRINGS, "session:", SESSIONS, random);
    fill(strings);
    send(strings, CLIENTS, LIGHT_RATE, 4000);
    for (Workload.Mix mix : Workload.Mix.values()) {
      if (mix.isWeb()) {
        Workload web = Workload.of(mix, "", WEB_SESSIONS, random);
        fill(web);
        send(web, CLIENTS, 0, 1000);
        send(web, SHARED_CONNECTIONS, 0, 500);
      }
    }
    log.accept("restarting a node");
    Workload compressible =
        new SessionWorkload(
            Workload.Mix.STRINGS,
            "compressible:",
            SESSIONS / 4,
            RealisticSessions.MEAN_BYTES,
            true,
            3600,
            random);
    cluster.stop(RESTARTED);
    cluster.start(RESTARTED);
    fill(compressible);
    send(compressible, CLIENTS, LIGHT_RATE, 10_000);
    cluster.awaitAllUp();
    send(strings, CLIENTS, 0, 8000);
    send(strings, CLIENTS, LIGHT_RATE, 8000);
    log.accept("writing the archive");
    cluster.stop(RECORDER);
  }

  private void fill(Workload workload) {
    try (NettyConnectionLoop loop = new NettyConnectionLoop()) {
      new Bench(loop, routes(), workload, Bench.Load.of(CLIENTS, CLIENTS, 0, Duration.ZERO)).fill();
    } catch (IOException e) {
      log.accept("continuing with less data: " + e.getMessage());
    }
  }

  @SuppressWarnings("try") // the subscribers only need to exist
  private void send(Workload workload, int connections, int rate, int millis) throws IOException {
    Bench.Load load = Bench.Load.of(CLIENTS, connections, rate, Duration.ofMillis(millis));
    try (NettyConnectionLoop loop = new NettyConnectionLoop();
        SessionEvents _ = new SessionEvents(workload, cluster.addresses, log)) {
      // Failed requests on a busy machine do not spoil the profile.
      new Bench(loop, routes(), workload, load).measure(_ -> {}, new Bench.Period() {});
    }
  }

  /** The recording node has three times the clients of each other one, so that it leads. */
  private Routes routes() {
    List<ServerAddress> servers = new ArrayList<>(cluster.addresses);
    servers.addAll(Collections.nCopies(2, servers.get(RECORDER)));
    return Routes.plain(servers, CLIENTS);
  }
}
