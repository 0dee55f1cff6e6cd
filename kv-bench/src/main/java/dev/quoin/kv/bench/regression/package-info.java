/**
 * {@code kv bench regression}, which compares the throughput of this build with that of a released
 * build.
 */
@NullMarked
package dev.quoin.kv.bench.regression;

import org.jspecify.annotations.NullMarked;
