/**
 * Turns measurements into medians, ratios, tables, JSON and charts. Start at {@link
 * dev.quoin.kv.bench.report.TextReport}.
 *
 * <p>May depend on the measurement types. Starts no processes and opens no stores.
 */
@NullMarked
package dev.quoin.kv.bench.report;

import org.jspecify.annotations.NullMarked;
