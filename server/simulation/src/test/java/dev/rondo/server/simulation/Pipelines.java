package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.node.Node;
import dev.rondo.server.edge.net.PipelineOrder;
import dev.rondo.server.simulation.OrderCheck.Use;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Applications that send commands on a shared connection without waiting for replies, and other
 * clients that read their keys. An {@link OrderCheck} judges each connection.
 */
final class Pipelines {
  private static final int COMMANDS_PER_CONNECTION = 60;
  private static final int MAX_BURST = 10;
  private static final int MAX_GAP_NANOS = 1_500_000;
  private static final Pattern KEY = Pattern.compile("[<>=](\\S*#[^ ;]*)");

  /**
   * A command. It reads the keys after {@code <}, writes those after {@code >}, and does both after
   * {@code =}. {@code #} is the connection's name, and {@code $} the position in the pipeline.
   */
  private record Template(String line) {}

  private static final List<String> LISTS = List.of("#list", "{#}list");
  private static final List<Template> READS =
      Stream.concat(
              templates(
                  "GET <{#}a",
                  "GET <{#}b",
                  "GET <#x",
                  "GET <#y",
                  "LINDEX <#list -1",
                  "LINDEX <{#}list -1",
                  "ZSCORE <#jobs m"),
              templates(
                  "MGET <{#}a <{#}b",
                  "MGET <#x <{#}a <#y <{#}b",
                  "MULTI; LINDEX <#list -1; GET <#x; GET <{#}a; EXEC"))
          .toList();
  private static final List<Template> COMMANDS =
      Stream.of(
              READS.stream(),
              templates(
                  "SET >{#}a $",
                  "SET >{#}b $",
                  "SET >#x $",
                  "SET >#y $",
                  "SET ={#}a $ GET",
                  "GETSET ={#}b $",
                  "GETSET =#x $"),
              templates("RPUSH >#list $", "RPUSH >{#}list $", "ZADD >#jobs $ m"),
              templates(
                  "MSET >#y $ >{#}b $",
                  "MULTI; GETSET ={#}a $; GETSET ={#}b $; RPUSH >{#}list $; EXEC",
                  "MULTI; GET <#y; GETSET =#x $; SET >{#}a $; EXEC",
                  "SCRIPTSWAP $ ={#}a ={#}b",
                  "SCRIPTSWAP $ =#x",
                  "SCRIPTSWAP $ =#y ={#}a"))
          .flatMap(some -> some)
          .toList();

  private final SimCluster cluster;
  private final SimClient client;

  private final List<Connection> connections = new ArrayList<>();

  /** Whether all connections, and not half of them, send only commands on single keys. */
  boolean locksAlways;

  boolean hasFaults = true;

  Pipelines(SimCluster cluster) {
    this.cluster = cluster;
    this.client = new SimClient(cluster, cluster::isHome);
  }

  private static Stream<Template> templates(String... lines) {
    return Stream.of(lines).map(Template::new);
  }

  /** Sends bursts for some time, with pauses of up to {@code thinking}. */
  void start(Duration thinking, Duration duration) {
    client.repeat(
        thinking,
        duration,
        next -> {
          burst();
          next.run();
        });
  }

  /** Sends a few commands on one connection, in the next milliseconds. */
  void burst() {
    SimMember at = client.anyNode();
    if (at.takesClients()) {
      connections.stream()
          .filter(each -> each.at == at && each.isOpen())
          .findFirst()
          .orElseGet(() -> connect(at))
          .burst(1 + client.random().nextInt(MAX_BURST));
    }
  }

  private Connection connect(SimMember at) {
    Connection connection = new Connection(at);
    connections.add(connection);
    return connection;
  }

  /** The commands of all pipelines. */
  Stream<Exchange> exchanges() {
    return connections.stream().flatMap(each -> each.order.pipeline.stream()).map(Use::exchange);
  }

  /** Reads all keys of a healed cluster, and checks all replies. */
  void check() {
    awaitAnswers();
    connections.forEach(connection -> READS.forEach(connection::observe));
    awaitAnswers();
    connections.forEach(Connection::check);
  }

  private void awaitAnswers() {
    cluster.simulation.runUntil(
        "all pipelines are answered",
        Duration.ofSeconds(30),
        () -> connections.stream().allMatch(each -> each.unanswered == 0));
  }

  private final class Connection {
    final String name = "pipe" + client.random().nextInt(1000) + "-" + connections.size();
    final OrderCheck order;

    /** Only such commands form batches under locks. */
    final boolean hasSingleKeys = locksAlways || client.random().nextBoolean();

    /** Only a few, so that some connections have long runs without a barrier, or of scripts. */
    final List<Template> commands =
        Stream.generate(() -> client.any(COMMANDS))
            .filter(each -> !hasSingleKeys || each.line.matches("(?!SCRIPT)[^#;]*#[^#;]*"))
            .limit(2L + client.random().nextInt(8))
            .toList();

    final SimMember at;
    final Node process;
    final SimConnection connection;
    int unanswered;

    /** The replies to GET of a version, each followed by the reply to GET of its data. */
    final List<Exchange> versionsAndData = new ArrayList<>();

    /**
     * The versions whose writer has lost its node. Such a write may take effect after the next one.
     */
    final Set<Integer> brokenOff = new HashSet<>();

    int version;
    boolean isUpdating;

    Connection(SimMember at) {
      this.at = at;
      this.order =
          new OrderCheck(at.pipelineOrder != PipelineOrder.Mode.SLOT, cluster.staysGathered);
      order.mayRestoreLocks =
          hasFaults && !cluster.staysGathered && at.pipelineOrder != PipelineOrder.Mode.SLOT;
      this.process = at.node();
      this.connection = at.connect(Witness.NONE, cluster.level);
    }

    boolean isOpen() {
      return at.takesClients()
          && at.node() == process
          && order.pipeline.size() < COMMANDS_PER_CONNECTION;
    }

    void burst(int count) {
      if (count == 0 || !isOpen() || unanswered > 2 * MAX_BURST) {
        return;
      }
      order.pipeline.add(send(at, connection, client.any(commands), this::observeOvertaken));
      if (at.pipelineOrder != PipelineOrder.Mode.SLOT && client.random().nextInt(8) == 0) {
        readVersionAndData();
      }
      if (client.random().nextInt(3) > 0) {
        burst(count - 1);
      } else {
        observe(client.any(READS));
        client.after(
            Duration.ofNanos(client.random().nextInt(MAX_GAP_NANOS)), () -> burst(count - 1));
      }
    }

    /** Another client writes the data and then its version, so the data is never the older one. */
    void readVersionAndData() {
      if (!isUpdating) {
        isUpdating = true;
        version++;
        update(
            "data",
            isDone -> {
              if (isDone) {
                update("version", _ -> isUpdating = false);
              } else {
                isUpdating = false;
              }
            });
      }
      client.after(
          Duration.ofNanos(client.random().nextInt(MAX_GAP_NANOS)),
          () -> {
            if (isOpen()) {
              connection.together(() ->
                  Stream.of("version", "data")
                      .forEach(key ->
                          versionsAndData.add(
                              send(at, connection, new Template("GET <#" + key), _ -> {})
                                  .exchange())));
            }
          });
    }

    void update(String key, Consumer<Boolean> next) {
      SimMember node = client.anyNode();
      if (node.takesClients()) {
        Template set = new Template("SET >#" + key + " " + version);
        var _ =
            send(
                node,
                node.connect(Witness.NONE, cluster.level),
                set,
                use -> {
                  if (use.exchange().answer().equals(Answer.BROKEN_OFF)) {
                    brokenOff.add(version);
                  }
                  next.accept(use.exchange().isDone());
                });
      } else {
        next.accept(false);
      }
    }

    void checkVersions() {
      for (int i = 0; i < versionsAndData.size(); i += 2) {
        Exchange first = versionsAndData.get(i);
        Exchange second = versionsAndData.get(i + 1);
        if (first.isDone() && second.isDone() && !brokenOff.contains(numberIn(second))) {
          assertThat(numberIn(second))
              .as("%s, and then %s", first, second)
              .isGreaterThanOrEqualTo(numberIn(first));
        }
      }
    }

    static int numberIn(Exchange get) {
      return Integer.parseInt(get.reply().replace(Answer.NIL, "0"));
    }

    /** A command that ends before an earlier write may have overtaken it, but only for a moment. */
    void observeOvertaken(Use ended) {
      List<String> keys =
          order.pipeline.subList(0, order.pipeline.indexOf(ended)).stream()
              .filter(use -> !use.exchange().hasEnded() && order.isOrdered(use, ended))
              .flatMap(use -> use.written().stream())
              .toList();
      readsOf(keys).forEach(this::observe);
      if (!keys.isEmpty()) {
        readsOf(ended.written())
            .forEach(later -> observe(later, () -> readsOf(keys).forEach(this::observe)));
      }
    }

    Stream<Template> readsOf(List<String> keys) {
      return READS.stream().filter(read -> keys.containsAll(keys(read, '<')));
    }

    void observe(Template read) {
      observe(read, () -> {});
    }

    void observe(Template read, Runnable next) {
      SimMember node = client.anyNode();
      if (node.takesClients()) {
        order.observations.add(
            send(node, node.connect(Witness.NONE, cluster.level), read, _ -> next.run()));
      }
    }

    Use send(SimMember node, SimConnection on, Template template, Consumer<Use> next) {
      String line =
          KEY.matcher(template.line)
              .replaceAll("$1")
              .replace("#", name)
              .replace("$", "" + (order.pipeline.size() + 1));
      Exchange exchange =
          new Exchange(node.toString(), cluster.level, line, cluster.simulation.nowNanos());
      Use use = new Use(keys(template, '<'), keys(template, '>'), exchange);
      unanswered++;
      SimClient.send(
          cluster,
          on,
          exchange,
          _ -> {
            unanswered--;
            client.after(Duration.ofNanos(1), () -> next.accept(use));
          });
      return use;
    }

    List<String> keys(Template template, char sign) {
      return KEY.matcher(template.line)
          .results()
          .filter(key -> key.group().charAt(0) == sign || key.group().charAt(0) == '=')
          .map(key -> key.group(1).replace("#", name))
          .toList();
    }

    void check() {
      order.check();
      checkVersions();
      for (String list : LISTS) {
        String key = list.replace("#", name);
        String items = cluster.ask(client.anyNode(), "LRANGE " + key + " 0 -1").text();
        order.checkList(
            key,
            items.isEmpty()
                ? List.of()
                : Stream.of(items.split(", ")).map(Integer::valueOf).toList());
      }
    }
  }
}
