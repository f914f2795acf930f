package dev.rondo.server.admin.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Limits as Linux shows them, in a directory of the test. */
final class ControlGroupTest {
  private static final long MB = 1L << 20;

  @TempDir private Path directory;
  private ControlGroup group;

  @BeforeEach
  void open() {
    group = new ControlGroup(directory.resolve("proc"), directory.resolve("groups"));
  }

  private void write(String file, String text) throws IOException {
    Path path = directory.resolve(file);
    Files.createDirectories(path.getParent());
    Files.writeString(path, text + "\n");
  }

  @Test
  void version2InAContainer() throws IOException {
    write("proc/cgroup", "0::/");
    write("groups/memory.max", "536870912");
    assertThat(group.memoryLimit()).isEqualTo(512 * MB);
  }

  @Test
  void version2BelowAGroupWithALimit() throws IOException {
    write("proc/cgroup", "0::/pods/one/rondo");
    write("groups/pods/one/rondo/memory.max", "max");
    write("groups/pods/one/memory.max", "1073741824");
    write("groups/pods/memory.max", "4294967296");
    assertThat(group.memoryLimit()).isEqualTo(1024 * MB);
  }

  @Test
  void version1() throws IOException {
    write("proc/cgroup", "5:cpu,cpuacct:/docker/ab\n4:memory:/docker/ab\n0::/docker/ab");
    write("groups/memory/docker/ab/memory.limit_in_bytes", "536870912");
    write("groups/memory/memory.limit_in_bytes", "9223372036854771712");
    assertThat(group.memoryLimit()).isEqualTo(512 * MB);
  }

  /** The path is that of the host, and the container's group is mounted as the top. */
  @Test
  void version1SeenFromInsideAContainer() throws IOException {
    write("proc/cgroup", "4:memory:/docker/ab");
    write("groups/memory/memory.limit_in_bytes", "536870912");
    assertThat(group.memoryLimit()).isEqualTo(512 * MB);
  }

  @Test
  void noLimit() throws IOException {
    assertThat(group.memoryLimit()).isEqualTo(ControlGroup.NO_LIMIT);
    write("proc/cgroup", "0::/user");
    write("groups/user/memory.max", "max");
    assertThat(group.memoryLimit()).isEqualTo(ControlGroup.NO_LIMIT);
  }
}
