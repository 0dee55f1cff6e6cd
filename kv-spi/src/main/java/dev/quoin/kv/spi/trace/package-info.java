/**
 * The SPI for distributed tracing. Start with {@link dev.quoin.kv.spi.trace.Tracer}. May depend on
 * {@code dev.quoin.kv} and {@code spi.message}.
 */
@NullMarked
package dev.quoin.kv.spi.trace;

import org.jspecify.annotations.NullMarked;
