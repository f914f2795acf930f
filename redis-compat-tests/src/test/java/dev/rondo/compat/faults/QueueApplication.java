package dev.rondo.compat.faults;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.storage.Effort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The program {@code src/test/node/queues.js} as a child process, and what it has printed. */
final class QueueApplication implements AutoCloseable {
  static final List<String> QUEUES = List.of("bullmq", "bull");

  /** With short jobs, the workers take all processors. */
  private static final int WORK_MILLIS = Effort.of(1_000, 50);

  /** So many jobs of a queue are open at a time: more than it has workers. */
  private static final int BACKLOG = Effort.of(7, 20);

  private final Process process;

  /** The ids by the first two words of their lines. */
  private final Map<String, Set<String>> jobs = new ConcurrentHashMap<>();

  private final Map<String, Integer> errors = new ConcurrentHashMap<>();
  private volatile boolean hasStopped;

  QueueApplication(Path home, List<InetSocketAddress> nodes) throws IOException {
    List<String> line =
        new ArrayList<>(
            List.of("node", "queues.js", Integer.toString(WORK_MILLIS), Integer.toString(BACKLOG)));
    nodes.forEach(node -> line.add(node.getHostString() + ":" + node.getPort()));
    process =
        new ProcessBuilder(line)
            .directory(home.toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    Thread reader = new Thread(() -> process.inputReader(UTF_8).lines().forEach(this::note));
    reader.setDaemon(true);
    reader.start();
  }

  private void note(String line) {
    if (line.equals("stopped")) {
      hasStopped = true;
    } else if (line.startsWith("error ")) {
      errors.merge(line.replaceAll("\\d+", "N"), 1, Integer::sum);
    } else {
      int id = line.lastIndexOf(' ');
      jobs(line.substring(0, id)).add(line.substring(id + 1));
    }
  }

  private Set<String> jobs(String words) {
    return jobs.computeIfAbsent(words, _ -> ConcurrentHashMap.newKeySet());
  }

  /** The jobs that a queue has accepted. */
  Set<String> added(String queue) {
    return Set.copyOf(jobs("added " + queue));
  }

  /** The jobs that a worker has run. */
  Set<String> done(String queue) {
    return Set.copyOf(jobs("done " + queue));
  }

  /** How often the libraries have reported each error. */
  Map<String, Integer> errors() {
    return Map.copyOf(errors);
  }

  /** Ends the producers after their current jobs. */
  void stopProducers() {
    try {
      process.getOutputStream().write('\n');
      process.getOutputStream().flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  boolean haveProducersStopped() {
    return hasStopped;
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
