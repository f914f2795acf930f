package dev.rondo.server.admin.metrics;

/**
 * A snapshot of the process's resource usage.
 *
 * @param heapUsedBytes objects on the Java heap, dead ones included that were not collected yet
 * @param heapCommittedBytes heap the process holds
 * @param heapMaxBytes the heap's bound
 * @param directBytes direct buffers
 * @param nonHeapBytes classes and compiled code
 * @param residentBytes resident set of the process, 0 when unknown
 * @param machineBytes memory of the machine or container
 * @param userCpuSeconds CPU time in user mode
 * @param systemCpuSeconds CPU time in the kernel
 */
public record ProcessStats(
    long heapUsedBytes,
    long heapCommittedBytes,
    long heapMaxBytes,
    long directBytes,
    long nonHeapBytes,
    long residentBytes,
    long machineBytes,
    double userCpuSeconds,
    double systemCpuSeconds) {}
