/**
 * Assembles and runs a node, and exposes its metrics. Configuration is in {@code server.config};
 * admission and execution of requests are in {@code server.dispatch}.
 *
 * <p>Start at {@link dev.quoin.kv.server.Node}. May depend on {@code kv-cluster}, {@code kv-core}
 * and their dependencies. Engines and transports are injected or discovered, never referenced here,
 * so that applications ship only those they use.
 */
@NullMarked
package dev.quoin.kv.server;

import org.jspecify.annotations.NullMarked;
