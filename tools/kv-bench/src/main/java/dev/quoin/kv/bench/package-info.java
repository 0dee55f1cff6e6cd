/**
 * The base class and the options that the benchmark commands share. Start at {@link
 * dev.quoin.kv.bench.BenchCommand}.
 *
 * <p>May depend on the command line's service interfaces.
 */
@NullMarked
package dev.quoin.kv.bench;

import org.jspecify.annotations.NullMarked;
