/**
 * Abstractions of time, threads, randomness and files, with concurrency and storage utilities built
 * on them. They let a test control all four, and let a simulation run a whole cluster on one
 * thread.
 *
 * <p>Start with {@link dev.quoin.kv.spi.runtime.Platform}. Other packages use these abstractions
 * instead of reading clocks, starting threads or opening files directly. May depend on {@code
 * dev.quoin.kv} and {@code spi.trace}.
 */
@NullMarked
package dev.quoin.kv.spi.runtime;

import org.jspecify.annotations.NullMarked;
