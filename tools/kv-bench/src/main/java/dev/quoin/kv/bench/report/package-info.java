/**
 * Turns results into text, HTML and JSON. Start at {@link dev.quoin.kv.bench.report.Report}.
 *
 * <p>May depend on {@code run}. Starts no processes and opens no stores.
 */
@NullMarked
package dev.quoin.kv.bench.report;

import org.jspecify.annotations.NullMarked;
