/**
 * The gRPC transport. It carries the same requests as the other transports, in a published protocol
 * from which clients in other languages can be generated. Start at {@link
 * dev.quoin.kv.transport.grpc.GrpcTransport}; {@code docs/reference/grpc.md} is the user guide.
 *
 * <p>The subpackages are internal: {@code client}, {@code server} and {@code peer} implement the
 * three transports, {@code mapping} converts to and from protobuf, and {@code channel} has the
 * shared networking code. The messages in {@code v1} are generated from {@code src/main/proto}.
 *
 * <p>The module depends on {@code kv-spi}, {@code kv-internal}, {@code kv-api} and gRPC, never on
 * an engine, a server or another transport. No gRPC type appears in its API.
 */
@NullMarked
package dev.quoin.kv.transport.grpc;

import org.jspecify.annotations.NullMarked;
