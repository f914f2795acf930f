package dev.rondo.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.WorkingTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The settings in {@code deploy}, which no compiler checks. */
class DeployedSettingsTest {
  private static final Path DEPLOY = WorkingTree.resolve("deploy");
  private static final Pattern VARIABLE = Pattern.compile("\\bRONDO_([A-Z][A-Z0-9_]*[A-Z0-9])\\b");

  /** A setting that is commented out begins in lower case; explanations begin in upper case. */
  private static final Pattern COMMENTED = Pattern.compile("^# ([a-z-]+ \\S+)$");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "compose.yaml",
        "kubernetes.yaml",
        "Dockerfile",
        "chart/templates/nodes.yaml",
        "chart/templates/_helpers.tpl"
      })
  void everyVariableIsASetting(String file) throws IOException {
    List<String> names =
        VARIABLE
            .matcher(Files.readString(DEPLOY.resolve(file)))
            .results()
            .map(match -> match.group(1).toLowerCase(Locale.ROOT).replace('_', '-'))
            .map(name -> name.replace("-secret-file", "-secret"))
            .toList();

    assertThat(names).isNotEmpty().allMatch(name -> Settings.find(name).isPresent());
  }

  @Test
  void theConfigurationOfPackagesWorksWithItsExamples() throws IOException {
    List<String> lines = Files.readAllLines(DEPLOY.resolve("rondo.conf"));
    List<String> active =
        lines.stream().map(line -> COMMENTED.matcher(line).replaceFirst("$1")).toList();
    Path file = Files.createTempFile("rondo", ".conf");
    try {
      Files.write(file, active);
      Config config = ConfigSources.ofFlags(file.toString()).resolve();

      assertThat(config.notes()).isEmpty();
      assertThat(config.get(ClusterSettings.SEEDS)).hasSize(3);
      assertThat(config.get(MonitoringSettings.ADMIN_PORT)).isEqualTo(9121);
    } finally {
      Files.delete(file);
    }
  }

  @Test
  void kubernetesAsksThePagesForProbes() throws IOException {
    List<String> probes =
        Pattern.compile("(\\w+Probe):\\s+httpGet: \\{path: (/\\w+)")
            .matcher(Files.readString(DEPLOY.resolve("kubernetes.yaml")))
            .results()
            .map(match -> match.group(1) + " " + match.group(2))
            .toList();

    assertThat(probes)
        .containsExactly("startupProbe /live", "readinessProbe /up", "livenessProbe /live");
  }

  @Test
  void kubernetesGivesEachNodeItsOwnMachine() throws IOException {
    assertThat(Files.readString(DEPLOY.resolve("kubernetes.yaml")))
        .contains(
            """
            affinity: {"podAntiAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":\
            [{"labelSelector":{"matchLabels":{"app":"rondo"}},"topologyKey":"kubernetes.io/hostname"}]}}
            """);
  }

  /** The last line has a checksum of the chart and of the lines before it, so no Helm is needed. */
  @Test
  void theManifestsAreThoseOfTheChart() throws IOException, NoSuchAlgorithmException {
    MessageDigest sum = MessageDigest.getInstance("SHA-256");
    try (Stream<Path> all = Files.walk(DEPLOY.resolve("chart"))) {
      for (Path file :
          all.filter(Files::isRegularFile).sorted(Comparator.comparing(Path::toString)).toList()) {
        sum.update(Files.readAllBytes(file));
      }
    }
    String manifests = Files.readString(DEPLOY.resolve("kubernetes.yaml"));
    int lastLine = manifests.stripTrailing().lastIndexOf('\n') + 1;
    sum.update(manifests.substring(0, lastLine).getBytes(UTF_8));

    assertThat(manifests.substring(lastLine))
        .as("change deploy/chart, and run scripts/dev/chart generate")
        .endsWith(HexFormat.of().formatHex(sum.digest(), 0, 8) + "\n");
  }

  @Test
  void onlyOneServiceOfComposeBuildsTheImage() throws IOException {
    String[] parts = Files.readString(DEPLOY.resolve("compose.yaml")).split("\nservices:", 2);

    assertThat(parts[0]).doesNotContain("build:");
    assertThat(parts[1]).containsOnlyOnce("build:");
  }

  @ParameterizedTest
  @ValueSource(strings = {"deploy", "scripts", "scripts/dev"})
  void noVariableOfAScriptOrAUnitIsAnUnknownSetting(String directory) throws IOException {
    try (Stream<Path> all = Files.list(WorkingTree.resolve(directory))) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        Map<String, String> variables =
            VARIABLE
                .matcher(Files.readString(file))
                .results()
                .collect(Collectors.toMap(MatchResult::group, _ -> "", (one, _) -> one));

        assertThat(Environment.parse(variables).assignments())
            .as("%s", file)
            .allMatch(assignment -> Settings.find(assignment.name()).isPresent());
      }
    }
  }
}
