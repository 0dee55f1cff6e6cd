/**
 * The interfaces between a cluster node and its consensus protocol. The node provides storage,
 * links to its peers and state machines; the implementation elects leaders and orders commands.
 *
 * <p>An implementation provides a {@link dev.quoin.kv.spi.consensus.ConsensusFactory}, a {@link
 * dev.quoin.kv.spi.consensus.Consensus} for each node, and a {@link
 * dev.quoin.kv.spi.consensus.ConsensusGroup} for each replica. Start at the second, which states
 * the threading. {@code ConsensusTck} in kv-tck tests an implementation. May use {@code
 * spi.runtime}, {@code spi.transport} and {@code spi.message}.
 */
@NullMarked
package dev.quoin.kv.spi.consensus;

import org.jspecify.annotations.NullMarked;
