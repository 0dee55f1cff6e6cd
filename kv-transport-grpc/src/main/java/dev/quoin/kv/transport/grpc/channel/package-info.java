/**
 * Networking code shared by the transports: event loops, deadlines, TLS and outgoing gRPC channels.
 *
 * <p>Internal to kv-transport-grpc. Depends on no other subpackage.
 */
@NullMarked
package dev.quoin.kv.transport.grpc.channel;

import org.jspecify.annotations.NullMarked;
