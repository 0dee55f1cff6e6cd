/**
 * The mark for types that are public but not part of the API. Not part of the SPI. Depends only on
 * the JDK.
 */
@NullMarked
package dev.quoin.kv.spi.internal.annotation;

import org.jspecify.annotations.NullMarked;
