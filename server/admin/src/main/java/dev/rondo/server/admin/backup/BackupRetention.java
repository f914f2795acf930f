package dev.rondo.server.admin.backup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes old backups on behalf of a node that is not writing one. */
final class BackupRetention {
  private static final Logger LOG = LoggerFactory.getLogger(BackupRetention.class);

  private final Repository repository;
  private final String self;

  /**
   * @param self the id of that node
   */
  BackupRetention(Repository repository, String self) {
    this.repository = repository;
    this.self = self;
  }

  /**
   * Deletes the cluster's backups that are older than its latest complete ones, with the parts of
   * all nodes. A backup is the cluster's if it shares a node with a later one that is. So other
   * clusters that use the repository, and a lost predecessor, keep their backups.
   *
   * <p>A regional backup displaces only those of the same data centre.
   *
   * @param name the backup that has just been completed
   * @param days the number of days whose last complete backup is kept as well
   */
  void keepComplete(String name, int count, int days) throws IOException {
    // all nodes run this in turn, and only one that finds something to delete reads all manifests
    Expired expired = expired(BackupSet.outlines(repository), name, count, days);
    if (!expired.backups().isEmpty()) {
      expired = expired(BackupSet.all(List.of(repository)), name, count, days);
    }
    for (BackupSet backup : expired.backups()) {
      repository.delete(backup.locations());
    }
    // another member may be uploading files that no manifest lists yet
    deleteUnusedFiles(self);
    for (String node : expired.departedNodes()) {
      deleteUnusedFiles(node);
    }
  }

  private record Expired(List<BackupSet> backups, Set<String> departedNodes) {}

  private Expired expired(List<BackupSet> all, String name, int count, int days) {
    Optional<String> region =
        all.stream()
            .filter(backup -> backup.name().equals(name))
            .findAny()
            .flatMap(BackupSet::region);
    List<BackupSet> old = new ArrayList<>();
    Set<String> everMembers = new HashSet<>(Set.of(self));
    Set<String> members = new HashSet<>();
    Set<String> keptDays = new HashSet<>();
    int complete = 0;
    for (BackupSet backup : withoutRenamed(all)) {
      if (backup.name().compareTo(name) > 0
          || (region.isPresent() && !backup.region().equals(region))
          || Collections.disjoint(everMembers, backup.nodes())) {
        continue;
      }
      everMembers.addAll(backup.nodes());
      if (backup.name().equals(name)) {
        members.addAll(backup.nodes());
      }
      boolean counts = backup.isComplete() && backup.region().equals(region);
      boolean endsDay =
          counts && keptDays.size() < days && keptDays.add(BackupName.dayOf(backup.name()));
      if (complete < count) {
        complete += counts ? 1 : 0;
      } else if (!endsDay) {
        old.add(backup);
      }
    }
    everMembers.removeAll(members);
    return new Expired(old, everMembers);
  }

  /**
   * Deletes all but this node's latest parts, for a node that is backed up on its own. It spares
   * the backups that {@link #keepComplete} is responsible for, and the latest complete one.
   */
  void keepOwnParts(int count) throws IOException {
    int seen = 0;
    boolean hasComplete = false;
    for (BackupSet backup : withoutRenamed(BackupSet.all(List.of(repository)))) {
      for (BackupSet.Part part : backup.parts()) {
        if (part.node().equals(self)) {
          boolean isSpared = backup.hasSummary() || (backup.isComplete() && !hasComplete);
          hasComplete |= backup.isComplete() && backup.region().isEmpty();
          if (++seen > count && !isSpared) {
            repository.delete(List.of(part.location()));
          }
        }
      }
    }
    deleteUnusedFiles(self);
  }

  private static List<BackupSet> withoutRenamed(List<BackupSet> all) {
    return all.stream().filter(backup -> BackupName.isName(backup.name())).toList();
  }

  /** A manifest that cannot be decoded may list any file, so none is deleted then. */
  private void deleteUnusedFiles(String node) throws IOException {
    Set<String> used = new HashSet<>();
    try {
      for (String location : repository.partsOf(node)) {
        BackupSet.Part.read(repository, location)
            .ifPresent(part -> part.manifest().files().values().forEach(f -> used.add(f.sha256())));
      }
    } catch (BackupException e) {
      LOG.warn("the unused backup files of node {} are kept: {}", node, e.getMessage());
      return;
    }
    repository.deleteFilesExcept(node, used);
  }
}
