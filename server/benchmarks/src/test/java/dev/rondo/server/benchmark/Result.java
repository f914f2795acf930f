package dev.rondo.server.benchmark;

import dev.rondo.server.tools.bench.BenchReport;

/** One run of a load, and the servers' CPU time around it. */
record Result(BenchReport report, long nanosToLastReply, CpuTime before, CpuTime after) {
  double throughput() {
    return (report.total().requests() - report.total().errors()) * 1e9 / nanosToLastReply;
  }

  double p50() {
    return report.total().p50Millis();
  }

  double p99() {
    return report.total().p99Millis();
  }

  /** Errors, missing sessions and lost writes. */
  double failures() {
    return (double) (report.total().errors() + report.total().missing() + report.total().lost());
  }

  /** Microseconds per request. */
  double cpu() {
    return (after.micros() - before.micros()) / report.total().requests();
  }

  double cpuWithoutCompiler() {
    return cpu() - after.compilerMicrosSince(before) / report.total().requests();
  }

  double writtenBytes() {
    return (double) (after.writtenBytes() - before.writtenBytes()) / report.total().requests();
  }

  /** Includes the background work up to a later time. */
  Result until(CpuTime later) {
    return new Result(report, nanosToLastReply, before, later);
  }

  @Override
  public String toString() {
    return "%.0f per second, p50 %.2f ms, p99 %.1f ms, CPU %.0f us, %.0f failures %s"
        .formatted(
            throughput(),
            p50(),
            p99(),
            cpu(),
            failures(),
            report.errors().isEmpty() ? "" : report.errors());
  }
}
