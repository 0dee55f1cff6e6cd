/**
 * Code that Quoin's own modules share, such as the transactions, leases and watches of both
 * embedded stores and clients. It is not part of the SPI and may change in any release. Depends on
 * the API and on {@code spi.message}.
 */
@NullMarked
package dev.quoin.kv.spi.internal;

import org.jspecify.annotations.NullMarked;
