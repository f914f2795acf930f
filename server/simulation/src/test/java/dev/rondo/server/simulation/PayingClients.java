package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.linearizability.Model;
import dev.rondo.storage.WorkingTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Clients that must make each payment exactly once. After {@code TIMEOUT} they follow {@code
 * docs/using/ERRORS.md}: they send its read to any node, and retry only if the payment is missing.
 * They need no particular faults, but nothing else may delete their keys, which begin with {@code
 * pay:}.
 */
final class PayingClients {
  private static final Path MANUAL = WorkingTree.resolve("docs/using/ERRORS.md");
  private static final Pattern READ = Pattern.compile("^> (.* GET) request:ID$", Pattern.MULTILINE);
  private static final List<Way> WAYS = List.of(Way.values());
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final int MAX_PAUSE_MILLIS = 100;

  /** How a payment is made. */
  enum Way {
    INCR("INCR %s", false),
    MULTI("MULTI;INCR %s;SET %s 1;EXEC", true),
    MULTI_OF_ONE_KEY("MULTI;INCR %s;EXEC", false),
    SCRIPT("SCRIPTINCR %s %s", true),
    SCRIPT_OF_ONE_KEY("SCRIPTINCR %s", false);

    private final String format;
    private final boolean writesId;

    Way(String format, boolean writesId) {
      this.format = format;
      this.writesId = writesId;
    }

    List<String> lines(String account, String id) {
      return List.of(format.formatted(account, id).split(";", -1));
    }
  }

  /** A counter of one client. */
  private static final class Account {
    final String key;
    int payments;

    /**
     * Whether the last payment lost its connection. No read is final then, so it is not retried.
     */
    boolean isInDoubt;

    Account(String key) {
      this.key = key;
    }
  }

  private final SimCluster cluster;
  private final SimClient client;
  private final Level level;
  private final RandomGenerator random;
  private final String finalRead;
  private final List<Account> accounts = new ArrayList<>();
  private boolean isEnding;
  private long restNanos = Long.MAX_VALUE;
  private int active;
  private int ids;
  private int retried;

  /**
   * Starts the clients.
   *
   * @param level of the payments; SERIAL if fallback nodes could take them
   */
  PayingClients(SimCluster cluster, int clients, Level level) {
    this.cluster = cluster;
    this.level = level;
    this.finalRead =
        finalRead()
            .replace("SERIAL", level == Level.Named.LOCAL_QUORUM ? "LOCAL_SERIAL" : "SERIAL");
    this.client = new SimClient(cluster, cluster::isHome);
    this.random = client.random();
    for (active = 0; active < clients; active++) {
      later(new Client()::payNext);
    }
  }

  /** The command with which the manual checks an outcome, without its key. */
  static String finalRead() {
    try {
      Matcher line = READ.matcher(Files.readString(MANUAL));
      assertThat(line.find()).as("the recipe in %s", MANUAL).isTrue();
      return line.group(1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** After some time the clients begin no more payments, until this is called again. */
  void payFor(Duration duration) {
    restNanos = cluster.simulation.nowNanos() + duration.toNanos();
  }

  /** How many payments were sent again because a read showed that they were not made. */
  int retried() {
    return retried;
  }

  /** Lets the clients finish, and checks all accounts. To be called after the faults have ended. */
  void finishAndCheck() {
    finishAndCheck(Set.of());
  }

  /**
   * @param unproven the keys of transactions that may be torn, after two failures with a lost disk
   */
  void finishAndCheck(Set<String> unproven) {
    isEnding = true;
    cluster.simulation.runUntil("all payments are made", LIMIT, () -> active == 0);
    cluster.simulation.runFor(Duration.ofSeconds(3)); // abandoned work and hints arrive
    for (Account account : accounts) {
      Answer balance = cluster.ask(anyNode(), "GET " + account.key);
      assertThat(balance.isDone()).as("%s", balance).isTrue();
      if (unproven.contains(account.key)) {
        assertThat(number(balance)).isGreaterThanOrEqualTo(account.payments);
        continue;
      }
      assertThat(number(balance))
          .as("the payments to %s", account.key)
          .isBetween(account.payments, account.payments + (account.isInDoubt ? 1 : 0));
    }
  }

  private static int number(Answer answer) {
    return answer.text().equals(Answer.NIL) ? 0 : Integer.parseInt(answer.text());
  }

  private void later(Runnable step) {
    client.after(Duration.ofMillis(1 + random.nextInt(MAX_PAUSE_MILLIS)), step);
  }

  private @Nullable SimMember anyNode() {
    List<SimMember> running = cluster.serving();
    return running.isEmpty() ? null : running.get(random.nextInt(running.size()));
  }

  private final class Client {
    private @Nullable SimMember node;
    private Account account;
    private Way way;
    private String id;

    void payNext() {
      if (isEnding) {
        active--;
        return;
      }
      if (cluster.simulation.nowNanos() >= restNanos) {
        later(this::payNext);
        return;
      }
      if (account == null || account.isInDoubt || random.nextInt(4) == 0) {
        account = new Account("pay:" + accounts.size());
        accounts.add(account);
      }
      way = WAYS.get(random.nextInt(WAYS.size()));
      id = (random.nextBoolean() ? "pay:id:" : "pay:{" + account.key + "}") + ++ids;
      pay();
    }

    private void pay() {
      send(
          way.lines(account.key, id),
          this::pay,
          answer -> {
            if (answer.isDone()) {
              paid();
            } else if (answer.equals(Answer.BROKEN_OFF)) {
              account.isInDoubt = true;
              later(this::payNext);
            } else if (answer.outcome() == Answer.Outcome.UNKNOWN) {
              findOut();
            } else {
              reconnect(this::pay);
            }
          });
    }

    private void findOut() {
      node = random.nextBoolean() ? node : null;
      send(
          List.of(finalRead + " " + (way.writesId ? id : account.key)),
          this::findOut,
          answer -> {
            if (!answer.isDone()) {
              reconnect(this::findOut);
            } else if (number(answer) > (way.writesId ? 0 : account.payments)) {
              paid();
            } else {
              retried++;
              pay();
            }
          });
    }

    private void paid() {
      account.payments++;
      later(this::payNext);
    }

    private void reconnect(Runnable step) {
      node = null;
      later(step);
    }

    /** Replies are handled outside the node, which may be in the middle of its crash. */
    private void send(List<String> lines, Runnable withoutNode, Consumer<Answer> answered) {
      node = cluster.running().contains(node) ? node : anyNode();
      if (node == null) {
        later(withoutNode);
      } else {
        SimClient.send(
            cluster,
            node,
            level,
            String.join(Model.THEN, lines),
            ended -> client.after(Duration.ZERO, () -> answered.accept(ended.answer())));
      }
    }
  }
}
