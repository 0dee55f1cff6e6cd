/**
 * The checks before a shard is recovered. Start at {@link
 * dev.quoin.kv.client.recovery.ShardRecovery}.
 *
 * <p>Internal to kv-client and the {@code kv} command. Depends on no other package of the client.
 */
@NullMarked
package dev.quoin.kv.client.recovery;

import org.jspecify.annotations.NullMarked;
