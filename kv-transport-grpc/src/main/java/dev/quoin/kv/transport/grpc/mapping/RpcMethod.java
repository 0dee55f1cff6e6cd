package dev.quoin.kv.transport.grpc.mapping;

import com.google.protobuf.Message;
import dev.quoin.kv.spi.internal.RequestKeys;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.transport.grpc.v1.Context;
import io.grpc.MethodDescriptor;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One RPC method of the Kv service, with the functions that convert its requests and responses to
 * and from protobuf.
 *
 * @param type the request class
 * @param method the gRPC method descriptor
 * @param encoder encodes a request and its context
 * @param decoder decodes a request; throws IllegalArgumentException if it is invalid
 * @param context returns the {@code context} field of a request message
 * @param responseEncoder encodes a response; throws IllegalArgumentException if it does not match
 *     the request
 * @param responseDecoder decodes a response; throws IllegalArgumentException if it has no result
 * @param last tests whether a response message is the last of its call
 * @param credit converts flow control messages, or null if the method has none
 */
public record RpcMethod<R extends Request, Q extends Message, A extends Message>(
    Class<R> type,
    MethodDescriptor<Q, A> method,
    Encoder<R, Q> encoder,
    Function<Q, R> decoder,
    Function<Q, Context> context,
    ResponseEncoder<R, A> responseEncoder,
    Function<A, Response> responseDecoder,
    Predicate<A> last,
    @Nullable Credit<Q> credit) {
  /** Half of the usual limit, because each key and entry also exists as a protobuf message. */
  public static final long MAX_KEYS = RequestKeys.MAX_DECODED / 2;

  @FunctionalInterface
  interface Encoder<R, Q> {
    Q encode(R request, @Nullable Context context);
  }

  @FunctionalInterface
  public interface ResponseEncoder<R, A> {
    A encode(R request, Response response, boolean last);
  }

  /** Converts the follow-up messages with which a client asks for more responses. */
  public interface Credit<Q> {
    Q message(int responses);

    int responses(Q message);
  }

  /** Returns whether a received message stands for a request that was too large to parse. */
  public boolean hasTooManyKeys(Q received) {
    return method.getRequestMarshaller() instanceof RequestMarshaller<Q> requests
        && requests.hasTooManyKeys(received);
  }

  /** Encodes a request, which must be an instance of {@link #type}. */
  public Q encode(Request request, @Nullable Context sent) {
    return encoder.encode(type.cast(request), sent);
  }
}
