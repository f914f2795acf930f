package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.support.Program;
import dev.rondo.storage.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The {@link MonitoringFiles}, as Prometheus reads them. {@link MembersTest} checks their metrics.
 */
class AlertRulesTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Path TESTS = MonitoringFiles.DIRECTORY.resolve("alerts-test.yaml");

  private static void promtool(String command, Path file) {
    Prerequisites.requireProgram("promtool");
    Program.Result result =
        Program.run(LIMIT, "", List.of("promtool", command, "rules", file.toString()));
    assertThat(result.exitCode()).as(result.output()).isZero();
  }

  @Test
  void alertsFireWhenTheyShould() {
    promtool("test", TESTS);
  }

  @Test
  void everyAlertFiresInATest() throws IOException {
    String rules = Files.readString(MonitoringFiles.DIRECTORY.resolve("alerts.yaml"));
    String tests = Files.readString(TESTS);

    assertThat(
            Pattern.compile("alert: (\\w+)").matcher(rules).results().map(match -> match.group(1)))
        .isNotEmpty()
        .allMatch(alert -> tests.contains("alertname: " + alert + "\n        exp_alerts:"));
  }

  @Test
  void theQueriesOfTheDashboardAreValid(@TempDir Path directory) throws IOException {
    List<String> queries = MonitoringFiles.dashboardQueries();
    StringBuilder rules = new StringBuilder("groups:\n- name: dashboard\n  rules:\n");
    for (int i = 0; i < queries.size(); i++) {
      rules.append(
          "  - {record: query%d, expr: %s}\n"
              .formatted(i, queries.get(i).replace("$__rate_interval", "1m")));
    }

    assertThat(queries).isNotEmpty();
    promtool("check", Files.writeString(directory.resolve("rules.yaml"), rules));
  }
}
