/**
 * The few classes that the SPI's own implementation needs, and that Quoin's other modules use as
 * well. They are not part of the SPI, and may change in any release. Depends only on the API.
 */
@NullMarked
package dev.quoin.kv.spi.internal;

import org.jspecify.annotations.NullMarked;
