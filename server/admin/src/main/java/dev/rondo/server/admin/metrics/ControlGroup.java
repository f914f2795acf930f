package dev.rondo.server.admin.metrics;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The memory limit that Linux sets for the process's control group: a container, a service. Both
 * versions of control groups are read. A group is also bound by the limits of those above it, which
 * Java's own figure ignores in version 2.
 */
final class ControlGroup {
  static final long NO_LIMIT = Long.MAX_VALUE;

  private final Path proc;
  private final Path groups;

  /**
   * @param proc the process's directory in /proc
   * @param groups where control groups are mounted, /sys/fs/cgroup
   */
  ControlGroup(Path proc, Path groups) {
    this.proc = proc;
    this.groups = groups;
  }

  /** The lowest limit in bytes, or {@link #NO_LIMIT}. */
  long memoryLimit() {
    long limit = NO_LIMIT;
    for (String line : lines(proc.resolve("cgroup"))) {
      // number:controllers:path, without controllers in version 2
      String[] fields = line.split(":", 3);
      if (fields.length == 3 && fields[1].isEmpty()) {
        limit = Math.min(limit, lowest(groups, fields[2], "memory.max"));
      } else if (fields.length == 3 && List.of(fields[1].split(",")).contains("memory")) {
        limit =
            Math.min(limit, lowest(groups.resolve("memory"), fields[2], "memory.limit_in_bytes"));
      }
    }
    return limit;
  }

  /** In a container the path may be the host's, so that only the mount point exists. */
  private static long lowest(Path mount, String path, String file) {
    long limit = NO_LIMIT;
    Path group = mount.resolve(path.substring(1)).normalize();
    for (; group != null && group.startsWith(mount); group = group.getParent()) {
      for (String line : lines(group.resolve(file))) {
        if (line.matches("\\d{1,18}")) {
          limit = Math.min(limit, Long.parseLong(line));
        }
      }
    }
    return limit;
  }

  private static List<String> lines(Path file) {
    try {
      return Files.isReadable(file) ? Files.readAllLines(file) : List.of();
    } catch (IOException _) {
      return List.of(); // treated like a system without control groups
    }
  }
}
