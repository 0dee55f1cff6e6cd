/**
 * Java serialization for the values and keys of caches, sessions and locks. Not part of the SPI.
 *
 * <p>Start with {@link dev.quoin.kv.spi.internal.serialization.TrustedSerialization}. Depends only
 * on the API.
 */
@NullMarked
package dev.quoin.kv.spi.internal.serialization;

import org.jspecify.annotations.NullMarked;
