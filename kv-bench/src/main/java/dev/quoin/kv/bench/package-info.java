/**
 * {@code kv bench engines}, and the code that all benchmark commands share. The engine benchmark
 * starts at {@code Comparison}; its stores are in {@code contender}, its workloads in {@code
 * workload} and its output in {@code report}.
 *
 * <p>May depend on the command line's service interfaces, on those three packages and on {@code
 * load}.
 */
@NullMarked
package dev.quoin.kv.bench;

import org.jspecify.annotations.NullMarked;
