package dev.quoin.kv.transport.grpc.mapping;

import dev.quoin.kv.Change;
import dev.quoin.kv.internal.watch.WatchToken;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.transport.grpc.v1.ChangesRequest;
import dev.quoin.kv.transport.grpc.v1.ChangesResponse;
import dev.quoin.kv.transport.grpc.v1.WatchRequest;
import dev.quoin.kv.transport.grpc.v1.WatchResponse;
import java.util.List;

/** Converts watch requests and responses to and from protobuf. */
public final class Watches {
  private Watches() {}

  static ChangesRequest.Builder changes(Request.Watch request) {
    return Requests.in(
            request.keyspace(), ChangesRequest.newBuilder(), ChangesRequest.Builder::setKeyspace)
        .setRange(Values.range(request.range()))
        .setToken(Values.bytes(request.token()))
        .setPrevious(request.previous())
        .setWithExpiries(request.withExpiries())
        .setWaitMillis(request.waitMillis());
  }

  static Request.Watch changes(ChangesRequest request) {
    return new Request.Watch(
        Requests.keyspace(request.hasKeyspace(), request.getKeyspace()),
        Values.range(request.getRange()),
        Values.bytes(request.getToken()),
        request.getPrevious(),
        Values.saturated(request.getWaitMillis()),
        request.getWithExpiries());
  }

  static ChangesResponse changes(Response response) {
    Response.Changes changes = Responses.expect(Response.Changes.class, response);
    ChangesResponse.Builder sent =
        ChangesResponse.newBuilder()
            .setKeyspace(changes.keyspace())
            .setNowMillis(changes.nowMillis());
    for (Response.Changes.Part part : changes.parts()) {
      ChangesResponse.Part.Builder builder =
          sent.addPartsBuilder().setShard(part.group()).setPosition(part.position());
      part.changes().forEach(change -> builder.addChanges(change(change)));
    }
    return sent.build();
  }

  private static ChangesResponse.Change change(Response.Changed change) {
    ChangesResponse.Change.Builder sent =
        ChangesResponse.Change.newBuilder()
            .setPosition(change.position())
            .setKey(Values.bytes(change.key()))
            .setVersion(Values.version(change.version()))
            .setTimeMillis(change.millis())
            .setExpiresAtMillis(change.expiresAtMillis())
            .setExpired(change.isExpiry());
    if (change.value() != null) {
      sent.setValue(Values.bytes(change.value()));
    }
    if (change.previous() != null) {
      sent.setPrevious(Values.bytes(change.previous()));
    }
    return sent.build();
  }

  public static Request.Watch watch(WatchRequest request) {
    return new Request.Watch(
        Requests.keyspace(request.hasKeyspace(), request.getKeyspace()),
        Values.range(request.getRange()),
        WatchToken.parse(request.getToken()).encode(),
        request.getPrevious(),
        0);
  }

  public static WatchResponse watchResponse(List<Change> changes, String token) {
    WatchResponse.Builder sent = WatchResponse.newBuilder().setToken(token);
    for (Change change : changes) {
      WatchResponse.Change.Builder builder =
          sent.addChangesBuilder()
              .setKey(Values.bytes(change.key()))
              .setVersion(Values.version(change.version()))
              .setTimeMillis(change.time().toEpochMilli())
              .setToken(change.token())
              .setExpired(change.isExpiry());
      change.value().ifPresent(value -> builder.setValue(Values.bytes(value)));
      change.previous().ifPresent(value -> builder.setPrevious(Values.bytes(value)));
    }
    return sent.build();
  }

  static Response changes(ChangesResponse response) {
    return new Response.Changes(
        response.getKeyspace(),
        response.getPartsList().stream().map(Watches::part).toList(),
        response.getNowMillis());
  }

  private static Response.Changes.Part part(ChangesResponse.Part part) {
    return new Response.Changes.Part(
        part.getShard(),
        part.getPosition(),
        part.getChangesList().stream().map(Watches::change).toList());
  }

  private static Response.Changed change(ChangesResponse.Change change) {
    return new Response.Changed(
        change.getPosition(),
        Values.bytes(change.getKey()),
        change.hasValue() ? Values.bytes(change.getValue()) : null,
        Values.version(change.getVersion()),
        change.getTimeMillis(),
        change.hasPrevious() ? Values.bytes(change.getPrevious()) : null,
        change.getExpired(),
        change.getExpiresAtMillis());
  }
}
