package dev.rondo.server.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.rondo.server.config.MemoryPlan;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JvmOptionsTest {
  private static final MemoryPlan PLAN = MemoryPlan.of(4L << 30);

  @Test
  void aSingleNodeIsNotCompiledFromTheProfilesOfAMember() {
    assumeTrue(Runtime.version().feature() <= 26);
    assertThat(JvmOptions.ofSingleNode()).endsWith("-XX:-AOTReplayTraining");
  }

  @Test
  void membersInlineLessOnlyOnFewCpus() {
    assertThat(JvmOptions.ofMember(new JvmFeatures(3, false, false)))
        .contains("-XX:MaxInlineLevel=9", "-Drondo.warm-up.nice=12");
    assertThat(JvmOptions.ofMember(new JvmFeatures(4, false, false)))
        .containsExactly(
            "-XX:PerMethodTrapLimit=1",
            "-XX:PerBytecodeTrapLimit=0",
            "-XX:-OmitStackTraceInFastThrow");
  }

  @ParameterizedTest
  @CsvSource({"0, 64", "1, 1", "2000, 2", "2001, 3", "100000, 64"})
  void countsOnlyTheAllocatedCpusOfAHost(int millicores, int cpus) {
    assertThat(new JvmFeatures(64, false, false).limitedTo(millicores).cpus()).isEqualTo(cpus);
  }

  @Test
  void usesHugePagesWhereTheSystemHasThem() {
    assertThat(JvmOptions.of(PLAN, new JvmFeatures(8, true, false)))
        .contains("-XX:+UseTransparentHugePages");
  }

  @Test
  void leavesTheCollectorToAnOperatorWhoNamesOne() {
    JvmFeatures java = JvmFeatures.detect(Map.of("RONDO_JAVA_OPTS", "-Xss1m -XX:+UseG1GC"));
    assertThat(JvmOptions.of(PLAN, java)).noneMatch(option -> option.endsWith("GC"));
  }

  @Test
  void boundsEveryKindOfMemory() {
    assertThat(JvmOptions.of(PLAN, new JvmFeatures(8, false, false)))
        .containsExactly(
            "-Xmx3169m",
            "-XX:MaxDirectMemorySize=128m",
            "-Dio.netty.maxDirectMemory=134217728",
            "-XX:MaxMetaspaceSize=64m",
            "-XX:MetaspaceSize=64m",
            "-XX:ReservedCodeCacheSize=64m",
            "-XX:+SegmentedCodeCache",
            "-XX:+UseG1GC",
            "-XX:MaxGCPauseMillis=10",
            "-XX:NewSize=99m",
            "-XX:MaxNewSize=99m",
            "-XX:MaxTenuringThreshold=2",
            "-XX:G1ConcRefinementThreads=0",
            "-XX:G1ReservePercent=2",
            "-XX:G1HeapWastePercent=1",
            "-XX:G1ConfidencePercent=99",
            "-XX:-ClassUnloadingWithConcurrentMark",
            "-XX:+UnlockExperimentalVMOptions",
            "-XX:G1MixedGCLiveThresholdPercent=95",
            "-XX:G1HeapRegionSize=16m",
            "-XX:TrimNativeHeapInterval=60000",
            "-XX:SoftRefLRUPolicyMSPerMB=1000000",
            "-Dio.netty.leakDetection.level=disabled",
            "-Dio.netty.jfr.enabled=false",
            "-XX:+PerfDisableSharedMem",
            "-XX:+ExitOnOutOfMemoryError",
            "-Dsun.net.httpserver.maxReqTime=10",
            "-Dsun.net.httpserver.maxRspTime=30",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow");
  }
}
