package dev.rondo.server.admin.backup;

import java.io.IOException;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Deletes old backups on behalf of a node that is not writing one. */
final class Retention {
  private final Repository repository;
  private final String self;

  /**
   * @param self the id of that node
   */
  Retention(Repository repository, String self) {
    this.repository = repository;
    this.self = self;
  }

  /**
   * Deletes the cluster's backups that are older than its latest complete ones, with the parts of
   * all nodes. A backup is the cluster's if it shares a node with a later one that is. So other
   * clusters that use the repository, and a lost predecessor, keep their backups.
   *
   * @param name the backup that has just been completed
   */
  void keepComplete(String name, int count) throws IOException {
    Set<String> everMembers = new HashSet<>(Set.of(self));
    Set<String> members = new HashSet<>();
    int complete = 0;
    for (BackupSet backup : backups()) {
      if (backup.name().compareTo(name) > 0 || Collections.disjoint(everMembers, backup.nodes())) {
        continue;
      }
      everMembers.addAll(backup.nodes());
      if (backup.name().equals(name)) {
        members.addAll(backup.nodes());
      }
      if (complete < count) {
        complete += backup.isComplete() ? 1 : 0;
      } else {
        for (String part : backup.locations()) {
          repository.delete(part);
        }
      }
    }
    // another member may be uploading files that no manifest lists yet
    everMembers.removeAll(members);
    everMembers.add(self);
    deleteUnusedFiles(everMembers);
  }

  /**
   * Deletes all but this node's latest parts, for a node that is backed up on its own. It spares
   * the backups that {@link #keepComplete} is responsible for, and the latest complete one.
   */
  void keepOwnParts(int count) throws IOException {
    int seen = 0;
    boolean hasComplete = false;
    for (BackupSet backup : backups()) {
      for (BackupSet.Part part : backup.parts()) {
        if (part.node().equals(self)) {
          boolean isSpared = backup.hasSummary() || (backup.isComplete() && !hasComplete);
          hasComplete |= backup.isComplete();
          if (++seen > count && !isSpared) {
            repository.delete(part.location());
          }
        }
      }
    }
    deleteUnusedFiles(Set.of(self));
  }

  private List<BackupSet> backups() throws IOException {
    return BackupSet.all(List.of(repository)).stream()
        .filter(backup -> BackupName.isName(backup.name()))
        .toList();
  }

  /** A manifest that cannot be decoded may list any file, so none is deleted then. */
  private void deleteUnusedFiles(Set<String> nodes) throws IOException {
    List<BackupSet> remaining = BackupSet.all(List.of(repository));
    for (String node : nodes) {
      List<BackupSet> own = remaining.stream().filter(set -> set.nodes().contains(node)).toList();
      if (own.stream().allMatch(backup -> backup.damage().isEmpty())) {
        Set<String> used = new HashSet<>();
        own.stream()
            .flatMap(backup -> backup.parts().stream())
            .filter(part -> part.node().equals(node))
            .forEach(part -> part.manifest().files().values().forEach(f -> used.add(f.sha256())));
        repository.deleteFilesExcept(node, used);
      }
    }
  }
}
