/**
 * The records that an embedded store keeps in its table {@code meta}: keyspaces, capacities and
 * reserved versions.
 *
 * <p>Start at {@link dev.quoin.kv.core.meta.KeyspaceRecords}. May use {@code entry}, {@code
 * operation} and {@code export}.
 */
@NullMarked
package dev.quoin.kv.core.meta;

import org.jspecify.annotations.NullMarked;
