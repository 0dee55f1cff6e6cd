/**
 * The transport for one-way messages between nodes. Start at {@link
 * dev.quoin.kv.transport.grpc.peer.GrpcPeerTransport}.
 *
 * <p>Internal to kv-transport-grpc. May depend on {@code mapping}, {@code channel} and {@code
 * server}.
 */
@NullMarked
package dev.quoin.kv.transport.grpc.peer;

import org.jspecify.annotations.NullMarked;
