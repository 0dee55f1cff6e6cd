/**
 * A node's identity and its view of the cluster: the node directory, founding, heartbeats and
 * failure detection, the cluster clock, and the local copy of the catalog.
 *
 * <p>Start at {@link dev.quoin.kv.cluster.membership.PeerNodes}. Uses no other subpackage of {@code
 * cluster}.
 */
@NullMarked
package dev.quoin.kv.cluster.membership;

import org.jspecify.annotations.NullMarked;
