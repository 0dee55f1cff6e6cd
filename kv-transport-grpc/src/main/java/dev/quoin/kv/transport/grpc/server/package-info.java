/**
 * The server transport: listeners, call handlers, and limits on connections and memory. Start at
 * {@link dev.quoin.kv.transport.grpc.server.GrpcListener}.
 *
 * <p>Internal to kv-transport-grpc. May depend on {@code mapping} and {@code channel}.
 */
@NullMarked
package dev.quoin.kv.transport.grpc.server;

import org.jspecify.annotations.NullMarked;
