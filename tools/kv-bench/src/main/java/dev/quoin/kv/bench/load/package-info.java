/**
 * Load generators. A closed loop waits for a response before it sends the next request, and an open
 * loop sends requests on a schedule.
 *
 * <p>Start at {@code Runner} and {@code OpenLoad}. The package is independent of protocols and
 * servers, which plug in as a {@code LoadConnection} or a {@code Caller}. May depend on the API and
 * the SPI's clock.
 */
@NullMarked
package dev.quoin.kv.bench.load;

import org.jspecify.annotations.NullMarked;
