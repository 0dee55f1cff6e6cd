/**
 * Reference implementations: a minimal engine and a minimal transport that satisfy their contracts.
 * They serve as test doubles and as executable documentation of the contracts.
 *
 * <p>Start at {@link dev.quoin.kv.tck.reference.ReferenceEngine} and {@link
 * dev.quoin.kv.tck.reference.LoopbackTransport}. Depends on {@code kv-spi} only.
 */
@NullMarked
package dev.quoin.kv.tck.reference;

import org.jspecify.annotations.NullMarked;
