package dev.quoin.kv.transport.grpc.mapping;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.wire.RequestKeys;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.transport.grpc.v1.Context;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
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

  /** Returns the method's name without the service, such as {@code Get}. */
  public String name() {
    return requireNonNull(method.getBareMethodName());
  }

  public boolean isUnary() {
    return method.getType() == MethodDescriptor.MethodType.UNARY;
  }

  /** Parses a request as gRPC does for this method. Pass the result to {@link #checked}. */
  public @Nullable Q parseRequest(ByteString bytes) {
    return requests().parse(bytes);
  }

  @SuppressWarnings("unchecked") // A message's parser parses its own type.
  public A parseResponse(ByteString bytes) throws InvalidProtocolBufferException {
    A kind = ((PrototypeMarshaller<A>) method.getResponseMarshaller()).getMessagePrototype();
    return (A) requireNonNull(kind).getParserForType().parseFrom(bytes);
  }

  private RequestMarshaller<Q> requests() {
    return (RequestMarshaller<Q>) method.getRequestMarshaller();
  }

  /** Returns a parsed request. Throws a KvException if it was malformed or had too many keys. */
  public Q checked(@Nullable Q parsed) {
    if (parsed == null) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "the message is not a valid %s request (see kv.proto), or has a string of more than %s bytes"
              .formatted(type.getSimpleName(), RequestMarshaller.MAX_STRING_BYTES));
    }
    if (requests().hasTooManyKeys(parsed)) {
      throw RequestKeys.tooMany(MAX_KEYS);
    }
    return parsed;
  }

  /** A request with its context. */
  public record Decoded<R>(R request, RequestContext context) {}

  /**
   * Decodes a request. Throws a KvException if it is invalid.
   *
   * @param headersTrace the trace context from the headers, or null
   */
  public Decoded<R> decode(Q received, @Nullable String headersTrace, long deadlineNanos) {
    try {
      return new Decoded<>(
          decoder.apply(received),
          Contexts.decode(context.apply(received), headersTrace, deadlineNanos));
    } catch (IllegalArgumentException e) {
      throw KvException.notApplied(ErrorCode.INVALID_ARGUMENT, String.valueOf(e.getMessage()), e);
    }
  }

  /** Encodes a request, which must be an instance of {@link #type}. */
  public Q encode(Request request, @Nullable Context sent) {
    return encoder.encode(type.cast(request), sent);
  }
}
