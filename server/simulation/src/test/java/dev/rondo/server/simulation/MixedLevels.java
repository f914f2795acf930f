package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.linearizability.Model;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Clients that write a new key at LOCAL_QUORUM, and use it at EACH_QUORUM as soon as that is
 * acknowledged. The request must see the write, and each region must then see the request's result.
 */
final class MixedLevels {
  /**
   * {@code @} and {@code &} are new keys of different slots.
   *
   * @param write at LOCAL_QUORUM
   * @param request at EACH_QUORUM
   * @param read at LOCAL_QUORUM; empty if the request changes nothing
   */
  record Case(String write, String request, String reply, String read, String result) {
    Case on(String key, String other) {
      return new Case(
          write.replace("@", key).replace("&", other),
          request.replace("@", key).replace("&", other).replace(";", Model.THEN),
          reply,
          read.replace("@", key).replace("&", other),
          result);
    }
  }

  static final List<Case> CASES =
      List.of(
          new Case("SET @ v", "DEL @", "1", "GET @", Answer.NIL),
          new Case("HSET @ a 1", "DEL & @", "1", "EXISTS @", "0"),
          new Case("MSET @ v & w", "DEL & @", "2", "EXISTS @ &", "0"),
          new Case("SET @ v", "GET @", "v", "", ""),
          new Case("SET @ v", "MGET @ &", "v, (nil)", "", ""),
          new Case("SET @ v", "MGET @ @x", "v, (nil)", "", ""),
          new Case("SET @ v", "SET @ w NX", Answer.NIL, "", ""),
          new Case("SET @ v", "SET @ w XX", "OK", "GET @", "w"),
          new Case("HSET @ a 1", "SET @ w", "OK", "GET @", "w"),
          new Case("SET @ 1", "INCR @", "2", "GET @", "2"),
          new Case("RPUSH @ a", "RPUSH @ b", "2", "LRANGE @ 0 -1", "a, b"),
          new Case("SADD @ a b", "SREM @ a", "1", "SMEMBERS @", "b"),
          new Case("SET @ v", "RENAME @ &", "OK", "MGET @ &", "(nil), v"),
          new Case("SET @ 1", "MULTI;INCR @;GET &;EXEC", "2, (nil)", "GET @", "2"),
          new Case("SET @ v", "MULTI;GET @;EXEC", "v", "", ""),
          new Case("SET @ 1", "SCRIPTINCR @", "2", "GET @", "2"),
          new Case("SET @ 1", "SCRIPTINCR & @", "3", "MGET & @", "1, 2"));

  private final SimCluster cluster;
  private final SimClient client;
  private final BooleanSupplier mayHaveLostKeys;
  private final List<String> violations = new ArrayList<>();
  private int keys;
  private int checkedRequests;
  private boolean isStopped;

  /**
   * Begins to send requests, if the cluster has several regions and no fallback nodes.
   *
   * @param mayHaveLostKeys whether a flush may have removed keys
   */
  MixedLevels(SimCluster cluster, BooleanSupplier mayHaveLostKeys) {
    this.cluster = cluster;
    this.client = new SimClient(cluster, cluster.simulation.randomFor("mixed levels"), _ -> true);
    this.mayHaveLostKeys = mayHaveLostKeys;
    if (cluster.centres().size() > 1 && cluster.level != Level.Named.SERIAL) {
      playNext();
    }
  }

  private void playNext() {
    keys++;
    Case next = client.any(CASES).on("{mixed" + keys + "}", "other" + keys);
    send(client.anyNode(), Level.Named.LOCAL_QUORUM, next.write(), write -> request(next, write));
    client.after(
        Duration.ofMillis(300),
        () -> {
          if (!isStopped) {
            playNext();
          }
        });
  }

  private void request(Case played, Exchange write) {
    send(
        client.anyNode(),
        Level.Named.EACH_QUORUM,
        played.request(),
        request -> {
          checkedRequests++;
          expect(request, played.reply(), write);
          for (String region : played.read().isEmpty() ? List.<String>of() : cluster.centres()) {
            send(
                client.any(cluster.presentIn(region)),
                Level.Named.LOCAL_QUORUM,
                played.read(),
                read -> expect(read, played.result(), request));
          }
        });
  }

  private void send(SimMember at, Level level, String line, Consumer<Exchange> whenDone) {
    if (at.takesClients()) {
      var _ =
          SimClient.send(
              cluster,
              at,
              level,
              line,
              ended -> {
                if (ended.isDone()) {
                  client.after(Duration.ZERO, () -> whenDone.accept(ended));
                }
              });
    }
  }

  private void expect(Exchange exchange, String reply, Exchange earlier) {
    if (!exchange.reply().equals(reply) && !mayHaveLostKeys.getAsBoolean()) {
      violations.add("%s, not %s, after %s".formatted(exchange, reply, earlier));
    }
  }

  /** Ends the requests, and checks their replies. */
  void check() {
    isStopped = true;
    assertThat(violations).as("requests that miss an earlier write").isEmpty();
    assertThat(checkedRequests > 0).as("requests at EACH_QUORUM succeed").isEqualTo(keys > 0);
  }
}
