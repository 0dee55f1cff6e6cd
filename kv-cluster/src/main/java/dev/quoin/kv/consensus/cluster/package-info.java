/**
 * {@link dev.quoin.kv.consensus.cluster.ClusterListener}, which applications implement. The rest of
 * this module is in {@code dev.quoin.kv.cluster}. Depends only on the JDK.
 */
@NullMarked
package dev.quoin.kv.consensus.cluster;

import org.jspecify.annotations.NullMarked;
