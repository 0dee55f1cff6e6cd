package dev.quoin.kv.transport.grpc.mapping;

import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.transport.grpc.v1.CloseSnapshotRequest;
import dev.quoin.kv.transport.grpc.v1.CloseSnapshotResponse;
import dev.quoin.kv.transport.grpc.v1.OpenSnapshotRequest;
import dev.quoin.kv.transport.grpc.v1.OpenSnapshotResponse;
import dev.quoin.kv.transport.grpc.v1.ReadSnapshotRequest;
import dev.quoin.kv.transport.grpc.v1.ReadSnapshotResponse;
import java.util.List;

/** The RPC methods that take, read and end snapshots. */
final class SnapshotMethods {
  /** In the order of kv.proto. */
  static final List<RpcMethod<?, ?, ?>> ALL =
      List.of(
          RpcMethods.unary(
              Request.OpenSnapshot.class,
              OpenSnapshotRequest.getDefaultInstance(),
              OpenSnapshotResponse.getDefaultInstance(),
              RpcMethods.encoder(SnapshotMethods::open, OpenSnapshotRequest.Builder::setContext),
              SnapshotMethods::open,
              OpenSnapshotRequest::getContext,
              response ->
                  OpenSnapshotResponse.newBuilder()
                      .setSnapshot(
                          Values.bytes(
                              Responses.expect(Response.SnapshotOpened.class, response).snapshot()))
                      .build(),
              message -> new Response.SnapshotOpened(Values.bytes(message.getSnapshot()))),
          RpcMethods.unary(
              Request.ReadSnapshot.class,
              ReadSnapshotRequest.getDefaultInstance(),
              ReadSnapshotResponse.getDefaultInstance(),
              RpcMethods.encoder(SnapshotMethods::read, ReadSnapshotRequest.Builder::setContext),
              SnapshotMethods::read,
              ReadSnapshotRequest::getContext,
              SnapshotMethods::result,
              SnapshotMethods::result),
          RpcMethods.unary(
              Request.CloseSnapshot.class,
              CloseSnapshotRequest.getDefaultInstance(),
              CloseSnapshotResponse.getDefaultInstance(),
              RpcMethods.encoder(
                  request ->
                      CloseSnapshotRequest.newBuilder()
                          .setSnapshot(Values.bytes(request.snapshot())),
                  CloseSnapshotRequest.Builder::setContext),
              message -> new Request.CloseSnapshot(Values.bytes(message.getSnapshot())),
              CloseSnapshotRequest::getContext,
              response -> Responses.done(response, CloseSnapshotResponse.getDefaultInstance()),
              message -> Response.Done.INSTANCE));

  private SnapshotMethods() {}

  private static OpenSnapshotRequest.Builder open(Request.OpenSnapshot request) {
    OpenSnapshotRequest.Builder sent = OpenSnapshotRequest.newBuilder();
    for (Request.OpenSnapshot.Part part : request.parts()) {
      sent.addPartsBuilder().setKeyspace(part.keyspace()).setRange(Values.range(part.range()));
    }
    return sent.setLifetimeMillis(request.lifetimeMillis());
  }

  private static Request.OpenSnapshot open(OpenSnapshotRequest message) {
    return new Request.OpenSnapshot(
        message.getPartsList().stream()
            .map(part ->
                new Request.OpenSnapshot.Part(part.getKeyspace(), Values.range(part.getRange())))
            .toList(),
        Values.saturated(message.getLifetimeMillis()));
  }

  private static ReadSnapshotRequest.Builder read(Request.ReadSnapshot request) {
    ReadSnapshotRequest.Builder sent =
        ReadSnapshotRequest.newBuilder().setSnapshot(Values.bytes(request.snapshot()));
    Request read = request.read();
    return switch (read) {
      case Request.GetAll getAll -> sent.setGetAll(Requests.getAll(getAll));
      case Request.GetExpiry getExpiry -> sent.setGetExpiry(Updates.getExpiry(getExpiry));
      case Request.Scan scan -> sent.setScan(Requests.scan(scan));
      case Request.Count count -> sent.setCount(Requests.count(count));
      default -> throw new IllegalArgumentException("not a read of a snapshot: " + read);
    };
  }

  private static Request.ReadSnapshot read(ReadSnapshotRequest message) {
    return new Request.ReadSnapshot(
        Values.bytes(message.getSnapshot()),
        switch (message.getReadCase()) {
          case GET_ALL -> Requests.getAll(message.getGetAll());
          case GET_EXPIRY -> Updates.getExpiry(message.getGetExpiry());
          case SCAN -> Requests.scan(message.getScan());
          case COUNT -> Requests.count(message.getCount());
          case READ_NOT_SET ->
              throw new IllegalArgumentException(
                  "the read is empty; expected get_all, get_expiry, scan or count");
        });
  }

  private static ReadSnapshotResponse result(Response response) {
    ReadSnapshotResponse.Builder sent = ReadSnapshotResponse.newBuilder();
    switch (response) {
      case Response.Entries _ -> sent.setGetAll(Responses.getAll(response));
      case Response.Lifetime _ -> sent.setGetExpiry(Updates.getExpiry(response));
      case Response.Page _ -> sent.setScan(Responses.scan(response, true));
      default -> sent.setCount(Responses.count(response));
    }
    return sent.build();
  }

  private static Response result(ReadSnapshotResponse message) {
    return switch (message.getResultCase()) {
      case GET_ALL -> Responses.getAll(message.getGetAll());
      case GET_EXPIRY -> Updates.getExpiry(message.getGetExpiry());
      case SCAN -> Responses.scan(message.getScan());
      case COUNT -> Responses.count(message.getCount());
      case RESULT_NOT_SET -> throw Responses.missingResult("a read from a snapshot");
    };
  }
}
