package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Clients that create and delete keys, and others that list them with KEYS, or with a SCAN whose
 * cursor goes to another node each time. A listing must have each key that existed throughout it,
 * and none that was deleted before it began.
 */
final class Scanners {
  private static final int MAX_KEYS = 40;

  /** Two keys of different slots, so that their commands are transactions; or a single one. */
  private static final class Keys {
    final List<String> names;
    Exchange creation;
    Exchange deletion;

    Keys(List<String> names) {
      this.names = names;
    }
  }

  private final SimCluster cluster;
  private final SimClient client;
  private final BooleanSupplier mayHaveLostKeys;
  private final List<Keys> all = new ArrayList<>();
  private final List<Keys> created = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();
  private int listings;
  private boolean isStopped;

  Scanners(SimCluster cluster, BooleanSupplier mayHaveLostKeys) {
    this.cluster = cluster;
    this.client = new SimClient(cluster, cluster.simulation.randomFor("scanners"), cluster::isHome);
    this.mayHaveLostKeys = mayHaveLostKeys;
    write();
  }

  /** Some listings begin at the moment of an acknowledgement, when a replica lacks the write. */
  private void write() {
    if (isStopped) {
      return;
    }
    Consumer<Exchange> mayList =
        write -> {
          if (write.isDone() && client.random().nextInt(6) == 0) {
            list();
          }
        };
    if (created.size() > client.random().nextInt(MAX_KEYS)) {
      Keys keys = created.remove(client.random().nextInt(created.size()));
      keys.deletion = send("DEL " + String.join(" ", keys.names), mayList);
    } else {
      String name = "listed:" + all.size();
      Keys keys =
          new Keys(client.random().nextBoolean() ? List.of(name) : List.of(name, name + "b"));
      String command = keys.names.size() == 1 ? "SET " : "MSET ";
      keys.creation =
          send(
              command + String.join(" v ", keys.names) + " v",
              creation -> {
                if (creation.isDone()) {
                  created.add(keys);
                }
                mayList.accept(creation);
              });
      all.add(keys);
    }
    client.after(Duration.ofMillis(client.random().nextInt(200)), this::write);
  }

  /** Returns null if the chosen node takes no clients. */
  private Exchange send(String line, Consumer<Exchange> next) {
    SimMember at = client.anyNode();
    return at.takesClients() ? SimClient.send(cluster, at, cluster.level, line, next) : null;
  }

  private void list() {
    long beganNanos = cluster.simulation.nowNanos();
    if (client.random().nextBoolean()) {
      scan("0", new HashSet<>(), beganNanos);
    } else {
      send(
          "KEYS listed:*",
          keys -> {
            if (keys.isDone()) {
              check(Set.of(keys.reply().split(", ", -1)), beganNanos);
            }
          });
    }
  }

  private void scan(String cursor, Set<String> found, long beganNanos) {
    send(
        "SCAN " + cursor + " MATCH listed:* COUNT " + client.any(List.of(20, 100, 1000)),
        scan -> {
          if (scan.isDone()) {
            List<String> words = List.of(scan.reply().split(", ", -1));
            found.addAll(words);
            if (words.getFirst().equals("0")) {
              check(found, beganNanos);
            } else {
              scan(words.getFirst(), found, beganNanos);
            }
          }
        });
  }

  private void check(Set<String> found, long beganNanos) {
    listings++;
    for (Keys keys : all) {
      boolean mustExist =
          isDoneBy(keys.creation, beganNanos)
              && keys.deletion == null
              && !mayHaveLostKeys.getAsBoolean();
      boolean mustLack =
          keys.creation == null || keys.creation.isRefused() || isDoneBy(keys.deletion, beganNanos);
      for (String name : keys.names) {
        if (found.contains(name) ? mustLack : mustExist) {
          violations.add(
              "%na listing from %.1f to %.1f ms %s %s, after %s and %s"
                  .formatted(
                      beganNanos / 1e6,
                      cluster.simulation.nowNanos() / 1e6,
                      mustLack ? "has" : "lacks",
                      name,
                      keys.creation,
                      keys.deletion));
        }
      }
    }
  }

  private static boolean isDoneBy(Exchange write, long nanos) {
    return write != null && write.isDone() && write.endedNanos() <= nanos;
  }

  void check() {
    isStopped = true;
    assertThat(violations).isEmpty();
    assertThat(listings).as("complete listings").isPositive();
  }
}
