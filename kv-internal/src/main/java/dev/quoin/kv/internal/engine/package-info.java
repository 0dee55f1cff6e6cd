/**
 * What Quoin's engines share with each other and with the code that opens them, chiefly to handle a
 * full disk or index.
 *
 * <p>Start with {@link dev.quoin.kv.internal.engine.EngineDisk}. Depends only on the SPI.
 */
@NullMarked
package dev.quoin.kv.internal.engine;

import org.jspecify.annotations.NullMarked;
