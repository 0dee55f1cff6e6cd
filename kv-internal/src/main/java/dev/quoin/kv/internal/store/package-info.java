/**
 * The one interface between Quoin's API and a store, which is embedded or behind a client.
 *
 * <p>Start with {@link dev.quoin.kv.internal.store.Store}. Depends on no other internal package.
 */
@NullMarked
package dev.quoin.kv.internal.store;

import org.jspecify.annotations.NullMarked;
