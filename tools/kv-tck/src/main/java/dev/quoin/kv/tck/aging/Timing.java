package dev.quoin.kv.tck.aging;

/** The throughput of a series of steps, and percentiles of the duration of one step. */
public record Timing(long stepsPerSecond, long p50Nanos, long p95Nanos, long p99Nanos) {}
