/**
 * The stores that {@code kv bench engines} compares. Each implements {@link
 * dev.quoin.kv.bench.contender.Contender}, and {@link dev.quoin.kv.bench.contender.Contenders}
 * describes their settings.
 *
 * <p>May depend on the API, the storage SPI, the embedded store and the stores' libraries, but not
 * on the workloads.
 */
@NullMarked
package dev.quoin.kv.bench.contender;

import org.jspecify.annotations.NullMarked;
