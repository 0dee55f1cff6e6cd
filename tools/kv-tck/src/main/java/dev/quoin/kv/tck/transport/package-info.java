/**
 * The conformance kit for implementations of {@code spi.transport}.
 *
 * <p>Start at {@link dev.quoin.kv.tck.transport.TransportTck}. May depend on {@code kv-spi}, {@code
 * kv-internal}, {@code kv-api}, {@code dev.quoin.kv.tck}, JUnit and AssertJ, but never on an
 * implementation.
 */
@NullMarked
package dev.quoin.kv.tck.transport;

import org.jspecify.annotations.NullMarked;
