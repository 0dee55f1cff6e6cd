/**
 * Pure functions that decide which nodes hold and lead each group, given the current placement and
 * the usable nodes.
 *
 * <p>Start at {@link dev.quoin.kv.cluster.placement.Placement}. May use only {@code spi.routing}
 * and {@code kv-api}. Node ids are opaque strings that include the incarnation.
 *
 * <p>The results are proposed to the catalog, which records them. They are never recomputed when
 * the log is applied, so these functions may change between releases.
 */
@NullMarked
package dev.quoin.kv.cluster.placement;

import org.jspecify.annotations.NullMarked;
