/**
 * The client transport: connections to a node and the calls on them. Start at {@link
 * dev.quoin.kv.transport.grpc.client.GrpcConnection}.
 *
 * <p>Internal to kv-transport-grpc. May depend on {@code mapping} and {@code channel}.
 */
@NullMarked
package dev.quoin.kv.transport.grpc.client;

import org.jspecify.annotations.NullMarked;
