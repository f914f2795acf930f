package dev.rondo.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The alert rules and the dashboard in {@code deploy/monitoring}. */
final class MonitoringFiles {
  static final Path DIRECTORY = Path.of("..", "deploy", "monitoring");

  private static final Pattern SELECTOR =
      Pattern.compile("\\b((?:rondo|jvm|process)_[a-z_]+)(\\{[^}]*})?");

  /** Values with a dollar sign are the dashboard's variables. */
  private static final Pattern FIXED_LABEL = Pattern.compile("\\w+=\"[^\"$]+\"");

  private static final Pattern QUERY = Pattern.compile("\"expr\": (\"(?:[^\"\\\\]++|\\\\.)*\")");

  private MonitoringFiles() {}

  /** The dashboard's queries, each in quotes as JSON and YAML have them. */
  static List<String> dashboardQueries() throws IOException {
    return QUERY.matcher(read("dashboard.json")).results().map(match -> match.group(1)).toList();
  }

  /** Demands that a node's page of metrics has every metric and label that the files name. */
  static void assertNameOnlyMetricsOf(String page) throws IOException {
    for (String file : List.of("alerts.yaml", "dashboard.json")) {
      List<MatchResult> selectors =
          SELECTOR.matcher(read(file).replace("\\\"", "\"")).results().toList();
      assertThat(selectors).isNotEmpty();
      assertThat(
              selectors.stream()
                  .filter(each -> page.lines().noneMatch(line -> selects(each, line)))
                  .map(MatchResult::group))
          .as("unknown metrics in " + file)
          .isEmpty();
    }
  }

  /** Demands that the manual lists each of Rondo's metrics on a node's page. */
  static void assertManualListsMetricsOf(String page) throws IOException {
    String manual = Files.readString(Path.of("../docs/reference/METRICS.md"));
    assertThat(SELECTOR.matcher(manual).results().map(match -> match.group(1)))
        .containsAll(
            page.lines()
                .filter(line -> line.startsWith("# TYPE rondo_"))
                .map(line -> line.split(" ", -1)[2])
                .toList());
  }

  private static boolean selects(MatchResult selector, String line) {
    String name = selector.group(1);
    return (line.startsWith(name + "{") || line.startsWith(name + " "))
        && FIXED_LABEL
            .matcher(selector.group())
            .results()
            .allMatch(label -> line.contains(label.group()));
  }

  private static String read(String file) throws IOException {
    return Files.readString(DIRECTORY.resolve(file));
  }
}
