package dev.rondo.server.simulation;

import static dev.rondo.server.simulation.CommitScene.scenes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.linearizability.Model;
import dev.rondo.cluster.network.transport.ForwardMessages;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * The first attempt of a write reaches the replicas, and its reply is lost with its node. The
 * client gets that attempt's reply from the retry, or {@code TIMEOUT}.
 */
final class RetrySimulationTest {
  private static final String TIMEOUT = "TIMEOUT";

  /**
   * @param before the command that prepares the key {@code @}; null for none
   * @param lines what is interrupted. Several lines without MULTI are one batch
   * @param between the command of another client between the attempts; null for none
   */
  private record Case(String before, String lines, String between, String reply) {
    Case(String before, String lines, String reply) {
      this(before, lines, null, reply);
    }
  }

  private static final List<Case> CASES =
      List.of(
          new Case(null, "SET @ v", "OK"),
          new Case(null, "SET @ v EX 100", "OK"),
          new Case(null, "SETEX @ 100 v", "OK"),
          new Case(null, "PSETEX @ 100000 v", "OK"),
          new Case(null, "MSET @ v @2 w", "OK"),
          new Case(null, "MSETEX 2 @ v @2 w EX 100", "1"),
          new Case(null, "HMSET @ f v", "OK"),
          new Case(null, "HSETEX @ FIELDS 1 f v", "1"),
          new Case("SET @ v", "EXPIRE @ 100", "1"),
          new Case("SET @ v", "EXPIRE @ 100", "SET @ w KEEPTTL", "1"),
          new Case("SET @ v", "GETEX @ EX 100", "v"),
          new Case(null, "MULTI; HMSET @ f v; EXPIRE @ 100; EXEC", "OK, 1"),
          new Case("MSET @ v @2 w", "MULTI; EXPIRE @ 100; EXPIRE @2 100; EXEC", "1, 1"),
          new Case(null, "HMSET @ f v; EXPIRE @ 100", "OK; 1"),
          new Case("MSET @ v @2 w", "EXPIRE @ 100; SET @2 x", "SET @ w KEEPTTL", "1; OK"),
          new Case(null, "HSET @ f v", TIMEOUT),
          new Case(null, "SADD @ m", TIMEOUT),
          new Case(null, "ZADD @ 1 m", TIMEOUT),
          new Case("SET @ v", "DEL @", TIMEOUT),
          new Case(null, "SETRANGE @ 0 v", "APPEND @ w", TIMEOUT),
          new Case("SET @ v", "GETEX @ EX 100", "SET @ w KEEPTTL", TIMEOUT),
          new Case(null, "MULTI; HSET @ f v; EXPIRE @ 100; EXEC", TIMEOUT),
          new Case(null, "MULTI; DEL @; SET @ v; EXEC", TIMEOUT),
          new Case(null, "MULTI; EXPIRE @ 100; SET @ v EX 100; EXEC", TIMEOUT),
          new Case(null, "MULTI; HMSET @ f v; SET @ v; EXEC", TIMEOUT),
          new Case("SADD @2 m", "MULTI; SUNIONSTORE @ @2; EXEC", "SET @2 v", TIMEOUT),
          new Case(null, "HSET @ f v; HSET @ g w", TIMEOUT + "; " + TIMEOUT),
          new Case(null, "EXPIRE @ 100; SET @ v EX 100", TIMEOUT + "; " + TIMEOUT));

  @Test
  void retryGivesTheFirstReplyOrTimeout() {
    scenes(
        5,
        s -> {
          Map<Case, String> keys = new LinkedHashMap<>();
          CASES.forEach(each -> keys.put(each, s.keyOf(s.a)));
          run(s, keys, Case::before);
          s.pass(100);

          Map<Case, List<CompletableFuture<Answer>>> answers = new LinkedHashMap<>();
          List<Answer> leading = new ArrayList<>();
          keys.forEach((each, key) -> answers.put(each, send(s, key, each.lines, leading)));
          s.until("the leading reads", () -> leading.size() == CASES.size());
          s.cluster.network.drop((from, _, message) ->
              from == s.a.machine && message instanceof ForwardMessages.ForwardBatchReply);
          s.pass(100);
          run(s, keys, Case::between);
          assertThat(answers.values().stream().flatMap(List::stream))
              .noneMatch(CompletableFuture::isDone);
          s.a.crash();

          Map<Case, String> wrong = new LinkedHashMap<>();
          answers.forEach((each, given) -> wrong.put(each, textOf(s, given)));
          wrong.entrySet().removeIf(given -> given.getValue().equals(given.getKey().reply));
          assertThat(wrong).isEmpty();
        });
  }

  /** Runs some commands side by side on A. */
  private static void run(CommitScene s, Map<Case, String> keys, Function<Case, String> line) {
    keys.keySet().stream()
        .filter(each -> line.apply(each) != null)
        .map(each -> s.begin(s.a, line.apply(each).replace("@", keys.get(each))))
        .toList()
        .forEach(answer -> assertThat(s.await(answer).isDone()).isTrue());
  }

  /**
   * Sends lines to a node that has no copy of the key. They queue behind leading reads, so that
   * they form a batch.
   */
  private static List<CompletableFuture<Answer>> send(
      CommitScene s, String key, String lines, List<Answer> leading) {
    List<SimMember> others = new ArrayList<>(s.cluster.members);
    others.removeAll(s.replicas(key));
    SimConnection client = others.getFirst().connect(Witness.NONE, Level.Named.QUORUM);
    client.send(List.of("EXISTS " + key + "2", "EXISTS " + key), leading::add);
    String all = lines.replace("@", key);
    List<String> requests = all.startsWith("MULTI") ? List.of(all) : List.of(all.split(Model.THEN));
    return requests.stream().map(request -> s.begin(client, request)).toList();
  }

  private static String textOf(CommitScene s, List<CompletableFuture<Answer>> answers) {
    return answers.stream()
        .map(s::await)
        .map(answer -> answer.text().startsWith(TIMEOUT) ? TIMEOUT : answer.text())
        .collect(Collectors.joining(Model.THEN));
  }
}
