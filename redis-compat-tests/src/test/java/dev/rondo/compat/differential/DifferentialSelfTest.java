package dev.rondo.compat.differential;

import static org.assertj.core.api.Assertions.as;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RedisUnderTest;
import dev.rondo.compat.support.ServerKind;
import dev.rondo.storage.Effort;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The differential test itself: silent about equal servers, and not about others. */
class DifferentialSelfTest {

  private static final Pattern CALLS =
      Pattern.compile("cmdstat_([a-z_]+)[|a-z-]*:calls=(\\d+).*,failed_calls=(\\d+)");

  @Test
  void twoEqualServersDoNotDiffer() {
    try (RedisUnderTest reference = ServerKind.REDIS.start();
        RedisUnderTest subject = ServerKind.REDIS.start()) {
      Campaign.Report report =
          campaign(reference, subject)
              .run(1, Integer.getInteger("rondo.differential.self", Effort.of(100, 400)), 5);

      assertThat(report.differences()).as("%s", report).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "rename-command, GETRANGE ohno, GETRANGE",
    "databases, 3, (CONFIG GET databases|SELECT|MOVE|COPY|SWAPDB)",
    "maxclients, 77, CONFIG GET maxclients",
  })
  void aServerThatDiffersIsFoundOutInFewSteps(String option, String value, String command) {
    try (RedisUnderTest reference = ServerKind.REDIS.start();
        RedisUnderTest subject = ServerKind.REDIS.start(("--" + option + " " + value).split(" "))) {
      Campaign.Report report = campaign(reference, subject).run(1, 2_000, 1);

      assertThat(report.differences()).hasSize(1);
      assertThat(report.toString()).contains("shortened from");
      assertThat(report.toString().lines().filter(line -> line.contains("> ")))
          .hasSizeLessThanOrEqualTo(2)
          .last(as(STRING))
          .containsPattern("(?i)> " + command);
    }
  }

  /** Otherwise the rows would only ever compare error messages. */
  @Test
  void everyCommandSometimesSucceeds() {
    Grammar grammar = Grammar.load(7.0);
    Grammar keepingStatistics =
        new Grammar(
            grammar.rows().stream().filter(row -> !row.toString().contains("RESETSTAT")).toList());
    Set<String> names =
        grammar.rows().stream()
            .flatMap(row -> row.commands().stream())
            .map(DifferentialSelfTest::firstWord)
            .filter(word -> word.matches("[A-Z_]+"))
            .map(word -> word.toLowerCase(Locale.ROOT))
            .collect(Collectors.toCollection(TreeSet::new));
    // QUIT is no command in 7.0, and does not count.
    names.remove("quit");
    try (RedisUnderTest reference = ServerKind.REDIS.start();
        RedisUnderTest subject = ServerKind.REDIS.start();
        RawClient client = reference.connect()) {
      for (int seed = 1; seed < 3000 && !names.isEmpty(); seed += 25) {
        Terms terms =
            new Terms(favouring(names, keepingStatistics), Normalization.OF_ONE_NODE, false);
        Campaign.Report report = new Campaign(terms, reference, subject).run(seed, 25, 1);
        assertThat(report.differences()).as("%s", report).isEmpty();
        CALLS
            .matcher(client.call("INFO", "commandstats").string())
            .results()
            .filter(stat -> Long.parseLong(stat.group(2)) > Long.parseLong(stat.group(3)))
            .forEach(stat -> names.remove(stat.group(1)));
      }

      assertThat(names).as("commands that never succeeded").isEmpty();
    }
  }

  /** An ordinary build draws the rows of these commands more often, to reach the rare ones soon. */
  private static Grammar favouring(Set<String> names, Grammar grammar) {
    List<Grammar.Row> rows = new ArrayList<>();
    for (Grammar.Row row : grammar.rows()) {
      boolean isFavoured =
          row.commands().stream()
              .anyMatch(command -> names.contains(firstWord(command).toLowerCase(Locale.ROOT)));
      int weight = row.weight() * (isFavoured ? Effort.of(30, 1) : 1);
      rows.add(
          new Grammar.Row(weight, row.strict(), row.since(), row.oneNodeOnly(), row.commands()));
    }
    return new Grammar(rows);
  }

  private static String firstWord(Template template) {
    return template instanceof Template.Sequence sequence
            && sequence.parts().getFirst() instanceof Template.Literal literal
        ? literal.text()
        : "";
  }

  @Test
  void aSeedAlwaysGivesTheSameSequence() {
    SequenceGenerator generator = Terms.ofOneNode(7.2).generator();

    assertThat(generator.generate(42)).isEqualTo(generator.generate(42));
    assertThat(generator.generate(42)).isNotEqualTo(generator.generate(43));
  }

  private static Campaign campaign(RedisUnderTest reference, RedisUnderTest subject) {
    return new Campaign(Terms.ofOneNode(ReferenceVersion.of(reference)), reference, subject);
  }
}
