package dev.quoin.kv.transport.grpc.mapping;

import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.transport.grpc.v1.LoadRequest;
import dev.quoin.kv.transport.grpc.v1.LoadResponse;
import dev.quoin.kv.transport.grpc.v1.RevalidateRequest;
import dev.quoin.kv.transport.grpc.v1.RevalidateResponse;
import java.util.List;

/** The RPC methods that fill and invalidate a client's cache. */
final class NearCacheMethods {
  /** In the order of kv.proto. */
  static final List<RpcMethod<?, ?, ?>> ALL =
      List.of(
          RpcMethods.unary(
              Request.Load.class,
              LoadRequest.getDefaultInstance(),
              LoadResponse.getDefaultInstance(),
              RpcMethods.encoder(
                  request ->
                      LoadRequest.newBuilder()
                          .setKeyspace(request.keyspace())
                          .setKey(Values.bytes(request.key())),
                  LoadRequest.Builder::setContext),
              message -> new Request.Load(message.getKeyspace(), Values.bytes(message.getKey())),
              LoadRequest::getContext,
              response -> loaded(Responses.expect(Response.Loaded.class, response)),
              message ->
                  new Response.Loaded(
                      message.hasEntry() ? Values.entry(message.getEntry()) : null,
                      Values.saturated(message.getLifetimeMillis()))),
          RpcMethods.unary(
              Request.Revalidate.class,
              RevalidateRequest.getDefaultInstance(),
              RevalidateResponse.getDefaultInstance(),
              RpcMethods.encoder(
                  NearCacheMethods::revalidate, RevalidateRequest.Builder::setContext),
              message ->
                  new Request.Revalidate(
                      message.getKeyspace(),
                      message.getRangesList().stream().map(Values::range).toList(),
                      Values.bytes(message.getToken())),
              RevalidateRequest::getContext,
              response -> invalidated(Responses.expect(Response.Invalidated.class, response)),
              message ->
                  new Response.Invalidated(
                      Values.bytes(message.getToken()),
                      message.getRangesList().stream().map(Values::range).toList(),
                      Values.bytes(message.getKeysList()),
                      message.getAll())));

  private NearCacheMethods() {}

  private static LoadResponse loaded(Response.Loaded response) {
    LoadResponse.Builder sent =
        LoadResponse.newBuilder().setLifetimeMillis(response.lifetimeMillis());
    return (response.entry() == null ? sent : sent.setEntry(Values.entry(response.entry())))
        .build();
  }

  private static RevalidateRequest.Builder revalidate(Request.Revalidate request) {
    RevalidateRequest.Builder sent = RevalidateRequest.newBuilder().setKeyspace(request.name());
    request.ranges().forEach(range -> sent.addRanges(Values.range(range)));
    return sent.setToken(Values.bytes(request.token()));
  }

  private static RevalidateResponse invalidated(Response.Invalidated response) {
    RevalidateResponse.Builder sent = RevalidateResponse.newBuilder().setAll(response.all());
    response.ranges().forEach(range -> sent.addRanges(Values.range(range)));
    response.keys().forEach(key -> sent.addKeys(Values.bytes(key)));
    return sent.setToken(Values.bytes(response.token())).build();
  }
}
