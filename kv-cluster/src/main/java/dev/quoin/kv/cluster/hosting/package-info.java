/**
 * The replicas that a node hosts: opens and removes them as the catalog requires, and maintains
 * their shared log and disk space.
 *
 * <p>Start at {@link dev.quoin.kv.cluster.hosting.Replication}. May use {@code cluster.membership}.
 */
@NullMarked
package dev.quoin.kv.cluster.hosting;

import org.jspecify.annotations.NullMarked;
