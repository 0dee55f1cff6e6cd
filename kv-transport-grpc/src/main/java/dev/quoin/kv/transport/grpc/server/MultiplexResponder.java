package dev.quoin.kv.transport.grpc.server;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.transport.Arrival;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.transport.grpc.mapping.RpcMethod;
import io.grpc.ServerCall;

/** Sends the response to a request that came on a Multiplex stream. */
final class MultiplexResponder<R extends Request, A extends Message> extends CallResponder<R, A> {
  private final MultiplexedCall call;
  private final Arrival arrival;

  MultiplexResponder(
      ServerCall<?, ?> stream,
      MultiplexedCall call,
      RpcMethod<R, ?, A> rpc,
      RpcMethod.Decoded<R> decoded,
      RequestHandler handler) {
    super(stream, rpc, decoded, handler, call.reservation());
    this.call = call;
    this.arrival = new Arrival(decoded.context(), decoded.request(), this);
  }

  Arrival arrival() {
    return arrival;
  }

  @Override
  boolean reserve(long responseBytes) {
    return call.reserve(responseBytes);
  }

  @Override
  void send(A message, boolean last) {
    if (call.isAnswered() || !reserveOrAbort(message)) {
      return;
    }
    ByteString bytes;
    try {
      bytes = message.toByteString();
    } catch (OutOfMemoryError e) {
      failInternal("out of memory while sending the response to a " + name() + " request", e);
      return;
    }
    call.answer(bytes);
  }

  @Override
  public void fail(KvException failure) {
    call.fail(failure);
  }

  @Override
  public boolean isReady() {
    return !call.isAnswered() && !isCancelled();
  }
}
