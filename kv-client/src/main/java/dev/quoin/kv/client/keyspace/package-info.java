/**
 * Implements the store of a client as calls to the nodes. Start at {@link
 * dev.quoin.kv.client.keyspace.RemoteStore}.
 *
 * <p>Internal to kv-client. May depend on {@code call}.
 */
@NullMarked
package dev.quoin.kv.client.keyspace;

import org.jspecify.annotations.NullMarked;
