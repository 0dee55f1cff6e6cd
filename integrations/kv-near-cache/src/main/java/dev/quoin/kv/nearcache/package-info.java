/**
 * A cache in the client's process, with a bound on staleness. Start at {@link
 * dev.quoin.kv.nearcache.NearCache}. It depends only on the SPI and Caffeine.
 */
@NullMarked
package dev.quoin.kv.nearcache;

import org.jspecify.annotations.NullMarked;
