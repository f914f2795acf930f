package dev.rondo.server.admin.backup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What some repositories have of one backup. Only its manifests and its summary are read. */
public final class BackupSet {
  /** The fields of {@link #describe}, in the order for a table. */
  public static final List<String> FIELDS =
      List.of("name", "time", "status", "parts", "bytes", "keys", "encrypted");

  /** One node's part. */
  public record Part(Repository repository, String location, Manifest manifest) {
    /**
     * Empty if the part has been deleted.
     *
     * @throws BackupException if its manifest is corrupt or of a newer version
     */
    static Optional<Part> read(Repository repository, String location) throws IOException {
      String file = location + "/" + Manifest.FILE;
      return repository
          .read(file)
          .map(text -> new Part(repository, location, Manifest.decode(text, file)));
    }

    public String node() {
      return manifest.origin().node();
    }
  }

  private final String name;

  /** By node. */
  private final Map<String, Part> parts = new TreeMap<>();

  /** Of all parts, also of those whose manifests cannot be decoded. */
  private final List<String> locations = new ArrayList<>();

  /** The nodes whose manifests an outline has skipped. */
  private final List<String> unread = new ArrayList<>();

  private final Set<String> searchedForSummary = new HashSet<>();
  private @Nullable BackupSummary summary;
  private @Nullable BackupException damage;

  private BackupSet(String name) {
    this.name = name;
  }

  /** All backups, the latest first. */
  public static List<BackupSet> all(List<Repository> repositories) throws IOException {
    return read(repositories, Integer.MAX_VALUE);
  }

  /**
   * As {@link #all}, but reads one manifest of each backup, and assumes that the others are intact.
   */
  static List<BackupSet> outlines(Repository repository) throws IOException {
    return read(List.of(repository), 1);
  }

  private static List<BackupSet> read(List<Repository> repositories, int maxManifests)
      throws IOException {
    Map<String, BackupSet> found = new HashMap<>();
    for (Repository repository : repositories) {
      for (String location : repository.parts()) {
        found
            .computeIfAbsent(lastSegment(parentOf(location)), BackupSet::new)
            .add(repository, location, maxManifests);
      }
    }
    return found.values().stream()
        .sorted(Comparator.comparing(BackupSet::name).reversed())
        .toList();
  }

  static String parentOf(String location) {
    return location.substring(0, Math.max(0, location.lastIndexOf('/')));
  }

  static String lastSegment(String location) {
    return location.substring(location.lastIndexOf('/') + 1);
  }

  private void add(Repository repository, String location, int maxManifests) throws IOException {
    locations.add(location);
    if (parts.size() == maxManifests) {
      unread.add(lastSegment(location));
      return;
    }
    String file = parentOf(location) + "/" + BackupSummary.FILE;
    try {
      if (summary == null && searchedForSummary.add(file)) {
        summary = repository.read(file).map(text -> BackupSummary.decode(text, file)).orElse(null);
      }
      Part.read(repository, location).ifPresent(part -> parts.putIfAbsent(part.node(), part));
    } catch (BackupException e) {
      damage = e;
    }
  }

  public String name() {
    return name;
  }

  /** At most one for each node. */
  public List<Part> parts() {
    return List.copyOf(parts.values());
  }

  List<String> locations() {
    return List.copyOf(locations);
  }

  /** Why a manifest or the summary cannot be decoded; empty if all can. */
  public Optional<BackupException> damage() {
    return Optional.ofNullable(damage);
  }

  /**
   * Whether the backup was written to its end. Its other parts may be in other repositories. A
   * backup without a summary needs a part of every node.
   */
  public boolean isComplete() {
    return damage == null && !parts.isEmpty() && (hasSummary() || missingNodes().isEmpty());
  }

  public Optional<BackupSummary> summary() {
    return Optional.ofNullable(summary);
  }

  /** The only data centre that was backed up; empty for a backup of the whole cluster. */
  public Optional<String> region() {
    return summary().map(BackupSummary::dataCentre);
  }

  boolean hasSummary() {
    return summary != null;
  }

  /** The ids of all nodes that the backup names. */
  Set<String> nodes() {
    Set<String> nodes = new TreeSet<>(summary == null ? List.of() : summary.nodes());
    locations.forEach(location -> nodes.add(lastSegment(location)));
    parts.values().forEach(part -> nodes.addAll(part.manifest().origin().ring()));
    return nodes;
  }

  /** The latest part: its functions, its settings and its ring are those of the backup. */
  public Part latest() {
    return parts.values().stream()
        .max(
            Comparator.comparingLong((Part part) -> part.manifest().origin().epoch())
                .thenComparingLong(part -> part.manifest().takenMillis()))
        .orElseThrow();
  }

  /** The ids of the ring's nodes that have no part here. */
  public List<String> missingNodes() {
    return latest()
        .manifest()
        .missingFrom(Stream.concat(parts.keySet().stream(), unread.stream()).toList());
  }

  /** The replication factor, or the number of nodes if that is lower. */
  public int replicas() {
    Manifest.Origin origin = latest().manifest().origin();
    List<String> nodes = summary != null && region().isPresent() ? summary.nodes() : origin.ring();
    return Math.min(origin.replicas(), nodes.size());
  }

  /** Whether every key lies on a node that has a part here. */
  public boolean coversAllKeys() {
    return (summary != null && parts.keySet().containsAll(summary.nodes()))
        || missingNodes().size() < latest().manifest().origin().replicas();
  }

  /** The {@link #FIELDS} that are known, as strings and numbers. */
  public Map<String, Object> describe() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("name", name);
    BackupName.timeOf(name).ifPresent(time -> fields.put("time", time.toString()));
    fields.put(
        "status",
        damage != null
            ? "damaged"
            : isComplete()
                ? region().map(only -> "regional:" + only).orElse("complete")
                : "incomplete");
    fields.put("parts", parts.size() + "/" + nodes().size());
    BackupSummary known = summary;
    fields.put(
        "bytes",
        known != null
            ? known.bytes()
            : parts.values().stream().mapToLong(part -> part.manifest().bytes()).sum());
    if (known != null && known.keys() != null) {
      fields.put("keys", known.keys());
    }
    long encrypted = parts.values().stream().filter(part -> part.manifest().isEncrypted()).count();
    if (!parts.isEmpty()) {
      fields.put("encrypted", encrypted == 0 ? "no" : encrypted == parts.size() ? "yes" : "partly");
    }
    return fields;
  }
}
