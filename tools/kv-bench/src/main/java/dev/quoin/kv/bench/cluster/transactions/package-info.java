/** {@code kv bench transactions}, which compares transactions with plain writes. */
@NullMarked
package dev.quoin.kv.bench.cluster.transactions;

import org.jspecify.annotations.NullMarked;
