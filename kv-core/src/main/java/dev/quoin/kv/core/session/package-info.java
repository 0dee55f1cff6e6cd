/**
 * What makes a write that its client sends again happen once, on a store with many writers at a
 * time, also after the store was opened anew or its process was killed.
 *
 * <p>Start at {@link dev.quoin.kv.core.session.SessionTable}. May use {@code core.operation} for
 * the form of results, {@code core.entry}, {@code kv-spi} and {@code kv-api} only. A replica has
 * sessions of its own, in {@code core.state}, which are part of what its log makes.
 */
@NullMarked
package dev.quoin.kv.core.session;

import org.jspecify.annotations.NullMarked;
