/**
 * TLS for all transports, with certificates that are reloaded when their PEM files change.
 *
 * <p>Start with {@link dev.quoin.kv.spi.tls.Tls}. May depend on {@code dev.quoin.kv} and {@code
 * spi.runtime}.
 */
@NullMarked
package dev.quoin.kv.spi.tls;

import org.jspecify.annotations.NullMarked;
