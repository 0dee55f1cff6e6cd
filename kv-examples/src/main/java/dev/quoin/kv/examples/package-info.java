/**
 * Short example programs, each of which is run by a test: {@code EmbeddedExample}, {@code
 * ClientExample}, {@code GuiceExample}, {@code LoginsExample} (JSON values with an expiry), {@code
 * HeapEngine} (a custom engine), {@code HttpTransport} (a custom transport), {@code CompareEngines}
 * (a benchmark on your own data) and {@code TicketOffice} (a race that a simulated cluster finds).
 */
@NullMarked
package dev.quoin.kv.examples;

import org.jspecify.annotations.NullMarked;
