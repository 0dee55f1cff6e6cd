/**
 * What the Guice modules and factories of engines and transports share with a node.
 *
 * <p>Start with {@link dev.quoin.kv.internal.wiring.Wiring}. Depends only on the SPI.
 */
@NullMarked
package dev.quoin.kv.internal.wiring;

import org.jspecify.annotations.NullMarked;
