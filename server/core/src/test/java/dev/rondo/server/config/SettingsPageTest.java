package dev.rondo.server.config;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.WorkingTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that {@code docs/reference/SETTINGS.md} is up to date. With {@code
 * -Drondo.docs.write=true} the test writes the page instead.
 */
class SettingsPageTest {
  private static final Path PAGE = WorkingTree.resolve("docs/reference/SETTINGS.md");

  private static final String INTRODUCTION =
      """
      # Settings

      <!-- Generated from the declarations: see "A new setting" in docs/internals/HACKING.md. -->

      Each setting can be a flag (`--port 7000`), an environment variable (`RONDO_PORT=7000`) or a line of the config
      file (`port 7000`). Flags override environment variables, which override the file. Settings that are marked *live*
      can be changed at runtime with `CONFIG SET`. In a cluster that [changes all nodes](../operating/OPERATIONS.md#changing-a-setting-on-all-nodes),
      except for the settings that are marked *per node*. `rondo config --defaults` prints this list as a config file.

      Defaults are in parentheses. Unless its values are listed, a setting takes `yes` or `no`, a text, a number that is not negative, or a size in bytes such as `1048576`, `512mb` or `1gb`.
      """;

  private static final String SIZES = "bytes, such as 1048576, 512mb or 1gb";
  private static final Set<String> USUAL_VALUES =
      Set.of("yes | no", "any text", "0..2147483647", "0 or more", SIZES);

  private record Section(String title, List<Setting<?>> settings) {}

  @Test
  void thePageIsUpToDate() throws IOException {
    if (Boolean.getBoolean("rondo.docs.write")) {
      Files.writeString(PAGE, page());
    }

    assertThat(PAGE).as("run this test with -Drondo.docs.write=true").content().isEqualTo(page());
  }

  private static String page() {
    List<Setting<?>> unlisted = new ArrayList<>(Settings.all());
    unlisted.removeAll(Settings.refused());
    List<Setting<?>> ignored =
        unlisted.stream().filter(each -> each.ignoredBecause() != null).toList();
    unlisted.removeAll(ignored);

    StringBuilder page = new StringBuilder(INTRODUCTION);
    for (Section section :
        List.of(
            new Section("Network and clients", NetworkSettings.ALL),
            new Section("TLS", TlsSettings.ALL),
            new Section(
                "Consistency",
                List.of(
                    StorageSettings.CONSISTENCY_READ,
                    StorageSettings.CONSISTENCY_WRITE,
                    StorageSettings.CONSISTENCY_PATTERN,
                    StorageSettings.CONSISTENCY_USER,
                    StorageSettings.READONLY_READS_ONE)),
            new Section("Storage", StorageSettings.ALL),
            new Section("Data limits and eviction", EvictionSettings.ALL),
            new Section("Cluster", ClusterSettings.ALL),
            new Section("Client failover", FailoverSettings.ALL),
            new Section("Monitoring", MonitoringSettings.ALL),
            new Section("Process", ProcessSettings.ALL))) {
      page.append("\n## " + section.title() + "\n\n");
      for (Setting<?> setting : section.settings()) {
        if (unlisted.remove(setting)) {
          page.append(item(setting));
        }
      }
    }
    assertThat(unlisted).as("settings without a section").isEmpty();
    page.append(
        "\n## Ignored settings\n\nThese Redis settings are accepted so that an existing redis.conf works, but they have no effect. If you set one, the node logs the reason.\n\n");
    page.append(names(ignored.stream()) + "\n");
    page.append(
        "\n## Unsupported settings\n\nRondo does not have these Redis features, and rejects any value other than the default.\n\n");
    return page + names(Settings.refused().stream()) + "\n";
  }

  private static String item(Setting<?> setting) {
    String byDefault = setting.documentedDefault();
    return "- %s%s: %s%s\n"
        .formatted(
            names(Stream.of(setting)),
            byDefault.isEmpty() ? "" : " (`" + byDefault + "`)",
            plain(setting.help() + values(setting)),
            setting.isChangeable() ? scope(setting) : "");
  }

  private static String scope(Setting<?> setting) {
    return switch (SettingScope.of(setting)) {
      case NODE -> " *Live, per node.*";
      case SERVER -> " *Live.*";
      case CLUSTER -> " *Live, always on all nodes.*";
    };
  }

  /** Returns the allowed values as a sentence, unless the introduction covers them. */
  private static String values(Setting<?> setting) {
    String allowed = setting.type().allowed();
    if (USUAL_VALUES.contains(allowed)) {
      return "";
    }
    return " Values: "
        + allowed
            .replace(SIZES + ", ", "")
            .replace(" | ", ", ")
            .replaceFirst("^(\\d+)\\.\\.2147483647$", "$1 or more")
        + ".";
  }

  private static String names(Stream<Setting<?>> settings) {
    return settings
        .flatMap(each -> Stream.concat(Stream.of(each.name()), each.aliases().stream()))
        .map(name -> "`" + name + "`")
        .collect(joining(", "));
  }

  /** Text that Markdown leaves as it is. */
  private static String plain(String text) {
    return text.replaceAll("[*<|$]", "\\\\$0");
  }
}
