/**
 * Converts requests, responses and failures to and from protobuf messages and gRPC headers. Start
 * at {@link dev.quoin.kv.transport.grpc.mapping.RpcMethods}.
 *
 * <p>Internal to kv-transport-grpc. Depends on no other subpackage except the generated {@code v1}.
 */
@NullMarked
package dev.quoin.kv.transport.grpc.mapping;

import org.jspecify.annotations.NullMarked;
