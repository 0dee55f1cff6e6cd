package dev.quoin.kv.records;

/**
 * The numbers of jobs in a {@link WorkQueue}.
 *
 * @param waiting the jobs that are due, delayed, or waiting for a retry
 * @param running the claimed jobs, including those of a dead process until a worker claims them
 *     again
 * @param dead the dead letters
 */
public record QueueCounts(long waiting, long running, long dead) {}
