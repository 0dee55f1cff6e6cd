/**
 * {@code kv torture}, which injects faults into simulated or real clusters and checks the results
 * for consistency.
 */
@NullMarked
package dev.quoin.kv.bench.torture;

import org.jspecify.annotations.NullMarked;
