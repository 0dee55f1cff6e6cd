/**
 * Sits between the transports and the service that executes requests: admission control, threading,
 * load shedding, and flow control for scans.
 *
 * <p>Start at {@link dev.quoin.kv.server.dispatch.Dispatcher}. May use only kv-spi, kv-internal and
 * kv-api.
 */
@NullMarked
package dev.quoin.kv.server.dispatch;

import org.jspecify.annotations.NullMarked;
