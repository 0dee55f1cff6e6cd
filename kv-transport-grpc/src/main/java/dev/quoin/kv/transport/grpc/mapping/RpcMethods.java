package dev.quoin.kv.transport.grpc.mapping;

import com.google.protobuf.Message;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.transport.grpc.v1.BatchRequest;
import dev.quoin.kv.transport.grpc.v1.BatchResponse;
import dev.quoin.kv.transport.grpc.v1.ChangesRequest;
import dev.quoin.kv.transport.grpc.v1.ChangesResponse;
import dev.quoin.kv.transport.grpc.v1.Context;
import dev.quoin.kv.transport.grpc.v1.CountRequest;
import dev.quoin.kv.transport.grpc.v1.CountResponse;
import dev.quoin.kv.transport.grpc.v1.DeleteRangeRequest;
import dev.quoin.kv.transport.grpc.v1.DeleteRangeResponse;
import dev.quoin.kv.transport.grpc.v1.DeleteRequest;
import dev.quoin.kv.transport.grpc.v1.DeleteResponse;
import dev.quoin.kv.transport.grpc.v1.DescribeRequest;
import dev.quoin.kv.transport.grpc.v1.DescribeResponse;
import dev.quoin.kv.transport.grpc.v1.GetAllRequest;
import dev.quoin.kv.transport.grpc.v1.GetAllResponse;
import dev.quoin.kv.transport.grpc.v1.GetExpiryRequest;
import dev.quoin.kv.transport.grpc.v1.GetExpiryResponse;
import dev.quoin.kv.transport.grpc.v1.GetRequest;
import dev.quoin.kv.transport.grpc.v1.GetResponse;
import dev.quoin.kv.transport.grpc.v1.HelloRequest;
import dev.quoin.kv.transport.grpc.v1.HelloResponse;
import dev.quoin.kv.transport.grpc.v1.ListKeyspacesRequest;
import dev.quoin.kv.transport.grpc.v1.ListKeyspacesResponse;
import dev.quoin.kv.transport.grpc.v1.ManyRequest;
import dev.quoin.kv.transport.grpc.v1.ManyResponse;
import dev.quoin.kv.transport.grpc.v1.OpenSessionRequest;
import dev.quoin.kv.transport.grpc.v1.OpenSessionResponse;
import dev.quoin.kv.transport.grpc.v1.PingRequest;
import dev.quoin.kv.transport.grpc.v1.PingResponse;
import dev.quoin.kv.transport.grpc.v1.PutRequest;
import dev.quoin.kv.transport.grpc.v1.PutResponse;
import dev.quoin.kv.transport.grpc.v1.ScanByPageRequest;
import dev.quoin.kv.transport.grpc.v1.ScanRequest;
import dev.quoin.kv.transport.grpc.v1.ScanResponse;
import dev.quoin.kv.transport.grpc.v1.TransactRequest;
import dev.quoin.kv.transport.grpc.v1.TransactResponse;
import dev.quoin.kv.transport.grpc.v1.UpdateRequest;
import dev.quoin.kv.transport.grpc.v1.UpdateResponse;
import dev.quoin.kv.transport.grpc.v1.WatchRequest;
import dev.quoin.kv.transport.grpc.v1.WatchResponse;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The RPC methods of the Kv service. {@link #ALL} has one for each request type and a second one
 * for scans; Hello, Multiplex and Watch have their own handlers.
 */
public final class RpcMethods {
  public static final MethodDescriptor<HelloRequest, HelloResponse> HELLO =
      ProtoService.KV.method(
          "Hello", HelloRequest.getDefaultInstance(), HelloResponse.getDefaultInstance());

  public static final MethodDescriptor<WatchRequest, WatchResponse> WATCH =
      ProtoService.KV.method(
          "Watch", WatchRequest.getDefaultInstance(), WatchResponse.getDefaultInstance());

  private static final RpcMethod.Credit<ScanByPageRequest> PAGES =
      new RpcMethod.Credit<>() {
        @Override
        public ScanByPageRequest message(int responses) {
          return ScanByPageRequest.newBuilder().setPages(responses).build();
        }

        @Override
        public int responses(ScanByPageRequest message) {
          return Values.saturated(message.getPages());
        }
      };

  private static final RpcMethod.Encoder<Request.Scan, ScanRequest> SCAN =
      encoder(Requests::scan, ScanRequest.Builder::setContext);

  /** The methods that both standalone nodes and clusters support. */
  private static final List<RpcMethod<?, ?, ?>> DATA_METHODS =
      List.of(
          unary(
              Request.Get.class,
              GetRequest.getDefaultInstance(),
              GetResponse.getDefaultInstance(),
              encoder(Requests::get, GetRequest.Builder::setContext),
              Requests::get,
              GetRequest::getContext,
              Responses::get,
              Responses::get),
          unary(
              Request.GetAll.class,
              GetAllRequest.getDefaultInstance(),
              GetAllResponse.getDefaultInstance(),
              encoder(Requests::getAll, GetAllRequest.Builder::setContext),
              Requests::getAll,
              GetAllRequest::getContext,
              Responses::getAll,
              Responses::getAll),
          unary(
              Request.Put.class,
              PutRequest.getDefaultInstance(),
              PutResponse.getDefaultInstance(),
              encoder(Requests::put, PutRequest.Builder::setContext),
              Requests::put,
              PutRequest::getContext,
              Responses::put,
              Responses::put),
          unary(
              Request.Update.class,
              UpdateRequest.getDefaultInstance(),
              UpdateResponse.getDefaultInstance(),
              encoder(Updates::update, UpdateRequest.Builder::setContext),
              Updates::update,
              UpdateRequest::getContext,
              Updates::update,
              Updates::update),
          unary(
              Request.GetExpiry.class,
              GetExpiryRequest.getDefaultInstance(),
              GetExpiryResponse.getDefaultInstance(),
              encoder(Updates::getExpiry, GetExpiryRequest.Builder::setContext),
              Updates::getExpiry,
              GetExpiryRequest::getContext,
              Updates::getExpiry,
              Updates::getExpiry),
          unary(
              Request.Delete.class,
              DeleteRequest.getDefaultInstance(),
              DeleteResponse.getDefaultInstance(),
              encoder(Requests::delete, DeleteRequest.Builder::setContext),
              Requests::delete,
              DeleteRequest::getContext,
              Responses::delete,
              Responses::delete),
          unary(
              Request.DeleteRange.class,
              DeleteRangeRequest.getDefaultInstance(),
              DeleteRangeResponse.getDefaultInstance(),
              encoder(Requests::deleteRange, DeleteRangeRequest.Builder::setContext),
              Requests::deleteRange,
              DeleteRangeRequest::getContext,
              Responses::deleteRange,
              Responses::deleteRange),
          unary(
              Request.Batch.class,
              BatchRequest.getDefaultInstance(),
              BatchResponse.getDefaultInstance(),
              encoder(Requests::batch, BatchRequest.Builder::setContext),
              Requests::batch,
              BatchRequest::getContext,
              Responses::batch,
              Responses::batch),
          rpc(
              "Scan",
              Request.Scan.class,
              ScanRequest.getDefaultInstance(),
              ScanResponse.getDefaultInstance(),
              SCAN,
              Requests::scan,
              ScanRequest::getContext,
              (request, response, last) -> Responses.scan(response, last),
              Responses::scan,
              RpcMethods::endsScan,
              null),
          rpc(
              "ScanByPage",
              Request.Scan.class,
              ScanByPageRequest.getDefaultInstance(),
              ScanResponse.getDefaultInstance(),
              (request, context) ->
                  ScanByPageRequest.newBuilder()
                      .setScan(SCAN.encode(request, context))
                      .setPages(1)
                      .build(),
              message -> Requests.scan(message.getScan()),
              message -> message.getScan().getContext(),
              (request, response, last) -> Responses.scan(response, last),
              Responses::scan,
              RpcMethods::endsScan,
              PAGES),
          unary(
              Request.Count.class,
              CountRequest.getDefaultInstance(),
              CountResponse.getDefaultInstance(),
              encoder(Requests::count, CountRequest.Builder::setContext),
              Requests::count,
              CountRequest::getContext,
              Responses::count,
              Responses::count),
          rpc(
              "Many",
              Request.Many.class,
              ManyRequest.getDefaultInstance(),
              ManyResponse.getDefaultInstance(),
              encoder(Requests::many, ManyRequest.Builder::setContext),
              Requests::many,
              ManyRequest::getContext,
              (request, response, last) -> Responses.many(request.requests(), response),
              Responses::many,
              message -> true,
              null),
          rpc(
              "WriteAll",
              Request.WriteAll.class,
              BatchRequest.getDefaultInstance(),
              ManyResponse.getDefaultInstance(),
              encoder(all -> Requests.batch(all.toBatch()), BatchRequest.Builder::setContext),
              message -> Request.WriteAll.of(Requests.batch(message)),
              BatchRequest::getContext,
              (request, response, last) -> Responses.many(request.writes(), response),
              Responses::many,
              message -> true,
              null),
          unary(
              Request.Transact.class,
              TransactRequest.getDefaultInstance(),
              TransactResponse.getDefaultInstance(),
              encoder(Transactions::transact, TransactRequest.Builder::setContext),
              Transactions::transact,
              TransactRequest::getContext,
              Transactions::transact,
              Transactions::transact),
          rpc(
              "Changes",
              Request.Watch.class,
              ChangesRequest.getDefaultInstance(),
              ChangesResponse.getDefaultInstance(),
              encoder(Watches::changes, ChangesRequest.Builder::setContext),
              Watches::changes,
              ChangesRequest::getContext,
              (request, response, last) -> Watches.changes(response),
              Watches::changes,
              message -> true,
              null),
          unary(
              Request.ListKeyspaces.class,
              ListKeyspacesRequest.getDefaultInstance(),
              ListKeyspacesResponse.getDefaultInstance(),
              encoder(
                  request -> ListKeyspacesRequest.newBuilder(),
                  ListKeyspacesRequest.Builder::setContext),
              message -> new Request.ListKeyspaces(),
              ListKeyspacesRequest::getContext,
              Responses::listKeyspaces,
              Responses::listKeyspaces),
          unary(
              Request.OpenSession.class,
              OpenSessionRequest.getDefaultInstance(),
              OpenSessionResponse.getDefaultInstance(),
              encoder(Requests::openSession, OpenSessionRequest.Builder::setContext),
              Requests::openSession,
              OpenSessionRequest::getContext,
              response -> Responses.done(response, OpenSessionResponse.getDefaultInstance()),
              message -> Response.Done.INSTANCE),
          unary(
              Request.Ping.class,
              PingRequest.getDefaultInstance(),
              PingResponse.getDefaultInstance(),
              encoder(request -> PingRequest.newBuilder(), PingRequest.Builder::setContext),
              message -> new Request.Ping(),
              PingRequest::getContext,
              response -> Responses.done(response, PingResponse.getDefaultInstance()),
              message -> Response.Done.INSTANCE),
          unary(
              Request.Describe.class,
              DescribeRequest.getDefaultInstance(),
              DescribeResponse.getDefaultInstance(),
              encoder(
                  request -> DescribeRequest.newBuilder().setWithStatus(request.withStatus()),
                  DescribeRequest.Builder::setContext),
              message -> new Request.Describe(message.getWithStatus()),
              DescribeRequest::getContext,
              Responses::describe,
              Responses::describe));

  /** In the order of kv.proto. */
  public static final List<RpcMethod<?, ?, ?>> ALL =
      Stream.of(DATA_METHODS, ClusterMethods.ALL, SnapshotMethods.ALL, NearCacheMethods.ALL)
          .flatMap(List::stream)
          .toList();

  /** The full names of the methods in {@link #ALL}. */
  public static final Set<String> NAMES =
      ALL.stream()
          .map(rpc -> rpc.method().getFullMethodName())
          .collect(Collectors.toUnmodifiableSet());

  private static final Map<Class<?>, RpcMethod<?, ?, ?>> BY_TYPE =
      ALL.stream()
          .filter(rpc -> rpc.type() != Request.Scan.class || rpc.credit() != null)
          .collect(Collectors.toUnmodifiableMap(RpcMethod::type, Function.identity()));

  private RpcMethods() {}

  /** Returns the method that Quoin's client uses for a request. */
  public static RpcMethod<?, ?, ?> of(Request request) {
    RpcMethod<?, ?, ?> rpc = BY_TYPE.get(request.getClass());
    if (rpc == null) {
      throw new IllegalStateException("no gRPC method for " + request.getClass());
    }
    return rpc;
  }

  private static boolean endsScan(ScanResponse page) {
    return page.getLast() || page.getContext().hasMoved();
  }

  /** Defines a method with a single response whose encoding does not depend on the request. */
  static <R extends Request, Q extends Message, A extends Message> RpcMethod<R, Q, A> unary(
      Class<R> type,
      Q emptyRequest,
      A emptyResponse,
      RpcMethod.Encoder<R, Q> encoder,
      Function<Q, R> decoder,
      Function<Q, Context> context,
      Function<Response, A> responseEncoder,
      Function<A, Response> responseDecoder) {
    return rpc(
        type.getSimpleName(),
        type,
        emptyRequest,
        emptyResponse,
        encoder,
        decoder,
        context,
        (decoded, response, last) -> responseEncoder.apply(response),
        responseDecoder,
        message -> true,
        null);
  }

  private static <R extends Request, Q extends Message, A extends Message> RpcMethod<R, Q, A> rpc(
      String name,
      Class<R> type,
      Q emptyRequest,
      A emptyResponse,
      RpcMethod.Encoder<R, Q> encoder,
      Function<Q, R> decoder,
      Function<Q, Context> context,
      RpcMethod.ResponseEncoder<R, A> responseEncoder,
      Function<A, Response> responseDecoder,
      Predicate<A> last,
      RpcMethod.@Nullable Credit<Q> credit) {
    return new RpcMethod<>(
        type,
        ProtoService.KV.method(name, emptyRequest, emptyResponse),
        encoder,
        decoder,
        context,
        (decoded, response, end) ->
            AnswerContexts.encode(
                response, emptyResponse, fields -> responseEncoder.encode(decoded, fields, end)),
        message -> AnswerContexts.decode(message, responseDecoder),
        last,
        credit);
  }

  /** Returns an encoder that sets a request's fields and then its context, if it has one. */
  @SuppressWarnings("unchecked") // B is the builder of Q.
  static <R, B extends Message.Builder, Q extends Message> RpcMethod.Encoder<R, Q> encoder(
      Function<R, B> fields, BiFunction<B, Context, B> setContext) {
    return (request, context) -> {
      B builder = fields.apply(request);
      return (Q) (context == null ? builder : setContext.apply(builder, context)).build();
    };
  }
}
