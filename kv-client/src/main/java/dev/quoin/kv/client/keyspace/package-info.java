/**
 * Implements keyspaces, transactions and watches as calls to the nodes. Start at {@link
 * dev.quoin.kv.client.keyspace.ClientAsyncKeyspace}.
 *
 * <p>Internal to kv-client. May depend on {@code call}.
 */
@NullMarked
package dev.quoin.kv.client.keyspace;

import org.jspecify.annotations.NullMarked;
