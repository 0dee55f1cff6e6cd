/**
 * Reports the state and traffic of a node and its cluster to operators and monitoring tools.
 *
 * <p>Start at {@link dev.quoin.kv.server.overview.Overviews}. May use {@code server.dispatch},
 * kv-cluster and kv-spi.
 */
@NullMarked
package dev.quoin.kv.server.overview;

import org.jspecify.annotations.NullMarked;
