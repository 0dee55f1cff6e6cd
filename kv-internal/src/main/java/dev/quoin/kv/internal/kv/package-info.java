/**
 * The one implementation of each call of {@code Kv}, {@code Keyspace} and {@code AsyncKeyspace}. It
 * turns calls into requests to a {@code Store}.
 *
 * <p>Start with {@link dev.quoin.kv.internal.kv.StoreKeyspace}. May depend on {@code store}, {@code
 * call}, {@code transaction}, {@code lease} and {@code watch}.
 */
@NullMarked
package dev.quoin.kv.internal.kv;

import org.jspecify.annotations.NullMarked;
