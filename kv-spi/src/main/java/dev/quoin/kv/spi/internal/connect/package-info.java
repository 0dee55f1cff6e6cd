/**
 * What the client and its transports share to open a connection. For Quoin's own modules only. May
 * depend on the rest of the SPI, which must not depend on it.
 */
@NullMarked
package dev.quoin.kv.spi.internal.connect;

import org.jspecify.annotations.NullMarked;
