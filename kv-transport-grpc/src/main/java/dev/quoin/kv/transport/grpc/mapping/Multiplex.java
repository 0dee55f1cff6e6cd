package dev.quoin.kv.transport.grpc.mapping;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.transport.grpc.v1.CallPart;
import dev.quoin.kv.transport.grpc.v1.CallParts;
import io.grpc.MethodDescriptor;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What the client and the node share about the Multiplex stream, which carries unary calls. */
public final class Multiplex {
  public static final MethodDescriptor<CallParts, CallParts> METHOD =
      ProtoService.KV.method(
          "Multiplex", CallParts.getDefaultInstance(), CallParts.getDefaultInstance());

  /** The limit for a message in either direction, which bounds how long it delays the next. */
  public static final int MAX_MESSAGE_BYTES = 256 << 10;

  /** An upper bound on the size of a part without its request, response or failure. */
  public static final int PART_OVERHEAD_BYTES = 96;

  private static final Map<String, RpcMethod<?, ?, ?>> BY_NAME =
      RpcMethods.ALL.stream()
          .filter(RpcMethod::isUnary)
          .collect(Collectors.toUnmodifiableMap(RpcMethod::name, Function.identity()));

  private Multiplex() {}

  /** Returns the unary method with this name, or null if there is none. */
  public static @Nullable RpcMethod<?, ?, ?> method(String name) {
    return BY_NAME.get(name);
  }

  /** Returns the part that fails a call. */
  public static CallPart failure(long id, KvException failure) {
    Response.Failed failed =
        new Response.Failed(failure.code(), failure.outcome(), StatusMapping.message(failure));
    return CallPart.newBuilder().setId(id).setFailure(Responses.failure(failed)).build();
  }

  /** Returns the failure of a part that has one. */
  public static KvException failure(CallPart part) {
    return Responses.failure(part.getFailure()).toException();
  }
}
