/**
 * The facts with which a node describes itself: their names, and their typed forms.
 *
 * <p>Start with {@link dev.quoin.kv.internal.status.StatusFacts}. Depends only on the SPI.
 */
@NullMarked
package dev.quoin.kv.internal.status;

import org.jspecify.annotations.NullMarked;
