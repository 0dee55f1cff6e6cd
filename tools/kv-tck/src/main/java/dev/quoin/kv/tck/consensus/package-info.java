/**
 * The conformance kit for implementations of consensus. It plays the node's part, with a log in
 * memory that can lose power and a network that can be cut.
 *
 * <p>Start at {@link dev.quoin.kv.tck.consensus.ConsensusTck}. May use {@code kv-spi}.
 */
@NullMarked
package dev.quoin.kv.tck.consensus;

import org.jspecify.annotations.NullMarked;
