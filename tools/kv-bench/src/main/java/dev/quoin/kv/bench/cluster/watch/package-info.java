/** {@code kv bench watch}, which measures the cost and the delivery lag of watches. */
@NullMarked
package dev.quoin.kv.bench.cluster.watch;

import org.jspecify.annotations.NullMarked;
