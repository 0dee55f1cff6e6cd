/** {@code kv bench failures}, which measures how node failures affect clients. */
@NullMarked
package dev.quoin.kv.bench.cluster.failures;

import org.jspecify.annotations.NullMarked;
