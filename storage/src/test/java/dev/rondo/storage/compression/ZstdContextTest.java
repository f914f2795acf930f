package dev.rondo.storage.compression;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.util.ZstdVersion;
import java.io.File;
import java.util.Arrays;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ZstdContextTest {
  /**
   * zstd-jni 1.5.7-29 and 1.6.0-1 have classes for Java 22 that look zstd's functions up by name in
   * all loaded libraries. RocksDB exports those names too, so some processes mix the two copies and
   * crash. That depends on chance and on the JVM, so this test checks for the cause.
   */
  @Test
  void everyJavaCallsZstdThroughJni() throws Exception {
    File file = new File(Zstd.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    try (JarFile jar = new JarFile(file)) {
      assertThat(jar.stream().map(JarEntry::getName))
          .noneMatch(name -> name.matches("META-INF/versions/.*/Zstd.*"));
    }
  }

  /** 1.5.7-14 fixed CVE-2026-87795, -87823, -87824, -87825 and -87877. */
  @Test
  void theVersionIsPastItsAdvisories() {
    int[] version =
        Stream.of(ZstdVersion.VERSION.split("[.-]")).mapToInt(Integer::parseInt).toArray();
    assertThat(Arrays.compare(version, new int[] {1, 5, 7, 14}))
        .as(ZstdVersion.VERSION)
        .isNotNegative();
  }
}
