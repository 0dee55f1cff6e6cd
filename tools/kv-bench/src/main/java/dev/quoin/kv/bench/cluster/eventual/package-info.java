/** {@code kv bench eventual}, which compares an eventual pool with a strict one. */
@NullMarked
package dev.quoin.kv.bench.cluster.eventual;

import org.jspecify.annotations.NullMarked;
