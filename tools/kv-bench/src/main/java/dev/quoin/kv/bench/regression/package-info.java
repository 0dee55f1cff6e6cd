/** {@code kv bench regression}, which compares this build's throughput with a release's. */
@NullMarked
package dev.quoin.kv.bench.regression;

import org.jspecify.annotations.NullMarked;
