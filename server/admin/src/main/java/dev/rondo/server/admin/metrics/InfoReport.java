package dev.rondo.server.admin.metrics;

import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * INFO's text: Redis 7.2's sections with its fields in its order, so that exporters and dashboards
 * read them. COMPATIBILITY.md lists the fields that are constant. Pure.
 */
public final class InfoReport {
  private record Section(
      String name, boolean byDefault, Function<NodeStats, InfoSection> renderer) {
    /** Whether an argument of INFO asks for this section. */
    boolean isSelectedBy(String argument) {
      return switch (argument.toLowerCase(Locale.ROOT)) {
        case "default" -> byDefault;
        case "all", "everything" -> true;
        default -> argument.equalsIgnoreCase(name);
      };
    }
  }

  /** In the order in which Redis 7.2 prints them; the sections of Redis 8 come last. */
  private static List<Section> sections(boolean showsCluster) {
    return List.of(
        new Section("server", true, stats -> InfoSections.server(stats, showsCluster)),
        new Section("clients", true, InfoSections::clients),
        new Section("memory", true, InfoSections::memory),
        new Section("persistence", true, InfoActivitySections::persistence),
        new Section("stats", true, InfoActivitySections::stats),
        new Section("replication", true, InfoSections::replication),
        new Section("cpu", true, InfoSections::cpu),
        new Section("modules", true, _ -> new InfoSection("Modules")),
        new Section("commandstats", false, InfoActivitySections::commandStatistics),
        new Section("errorstats", true, InfoActivitySections::errorStatistics),
        new Section("latencystats", false, InfoActivitySections::latencyStatistics),
        new Section("cluster", true, stats -> InfoSections.cluster(stats, showsCluster)),
        new Section("tls", true, InfoSections::tls),
        new Section("keyspace", true, InfoActivitySections::keyspace),
        new Section("keysizes", true, InfoActivitySections::keySizes),
        new Section("threads", true, InfoActivitySections::threads));
  }

  private InfoReport() {}

  /**
   * The text for INFO's arguments: names of sections in any case, {@code default}, {@code all},
   * {@code everything}; none means default. Unknown names are ignored; sections come in Redis's
   * order and once.
   *
   * @param isDirect whether the client is on the direct port, which is always part of a cluster
   */
  public static String render(NodeStats stats, List<String> arguments, boolean isDirect) {
    List<String> wanted = arguments.isEmpty() ? List.of("default") : arguments;
    return sections(isDirect || stats.node().clusterEnabled()).stream()
        .filter(section -> wanted.stream().anyMatch(section::isSelectedBy))
        .filter(section -> !section.name().equals("tls") || stats.certificates() != null)
        .map(section -> section.renderer().apply(stats).text())
        .collect(Collectors.joining("\r\n"));
  }
}
