package dev.quoin.kv.transport.grpc.mapping;

import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.transport.grpc.v1.Expiry;
import dev.quoin.kv.transport.grpc.v1.GetExpiryRequest;
import dev.quoin.kv.transport.grpc.v1.GetExpiryResponse;
import dev.quoin.kv.transport.grpc.v1.UpdateRequest;
import dev.quoin.kv.transport.grpc.v1.UpdateRequest.Expire;
import dev.quoin.kv.transport.grpc.v1.UpdateResponse;
import java.time.Duration;
import java.time.Instant;

/** Converts expiry times and read-modify-write updates to and from protobuf. */
final class Updates {
  private Updates() {}

  static Expiry expiry(dev.quoin.kv.Expiry expiry) {
    Expiry.Builder sent = Expiry.newBuilder();
    switch (expiry) {
      case dev.quoin.kv.Expiry.Never _ -> {}
      case dev.quoin.kv.Expiry.Kept _ -> sent.setKept(true);
      case dev.quoin.kv.Expiry.After after -> sent.setAfterMillis(after.millis());
      case dev.quoin.kv.Expiry.At at -> sent.setAtMillis(at.epochMillis());
    }
    return sent.build();
  }

  static dev.quoin.kv.Expiry expiry(Expiry expiry) {
    return switch (expiry.getWhenCase()) {
      case AFTER_MILLIS -> {
        if (expiry.getAfterMillis() == 0) {
          throw new IllegalArgumentException("after_millis: 0 (expected: >= 1)");
        }
        yield dev.quoin.kv.Expiry.after(
            Duration.ofMillis(Values.saturated(expiry.getAfterMillis())));
      }
      case AT_MILLIS -> dev.quoin.kv.Expiry.at(Instant.ofEpochMilli(expiry.getAtMillis()));
      case KEPT -> {
        if (!expiry.getKept()) {
          throw new IllegalArgumentException(
              "kept: false (expected: true, or another kind of expiry)");
        }
        yield dev.quoin.kv.Expiry.KEPT;
      }
      case WHEN_NOT_SET -> dev.quoin.kv.Expiry.NEVER;
    };
  }

  static UpdateRequest.Builder update(Request.Update request) {
    UpdateRequest.Builder sent =
        Requests.in(
                request.keyspace(), UpdateRequest.newBuilder(), UpdateRequest.Builder::setKeyspace)
            .setKey(Values.bytes(request.key()));
    Edit edit = request.edit();
    return switch (edit) {
      case Edit.Increment increment -> sent.setIncrement(increment.delta());
      case Edit.Append append -> sent.setAppend(Values.bytes(append.suffix()));
      case Edit.Expire expire ->
          sent.setExpire(
              Expire.newBuilder().setExpiry(expiry(expire.expiry())).setWhen(when(expire.when())));
      case Edit.Lease lease ->
          sent.setLease(
              UpdateRequest.Lease.newBuilder()
                  .setActionValue(lease.action().number())
                  .setId(lease.id())
                  .setMillis(lease.millis()));
    };
  }

  static Request.Update update(UpdateRequest request) {
    Edit edit =
        switch (request.getEditCase()) {
          case INCREMENT -> new Edit.Increment(request.getIncrement());
          case APPEND -> new Edit.Append(Values.bytes(request.getAppend()));
          case EXPIRE ->
              new Edit.Expire(
                  expiry(request.getExpire().getExpiry()), when(request.getExpire().getWhen()));
          case LEASE -> lease(request.getLease());
          case EDIT_NOT_SET ->
              throw new IllegalArgumentException(
                  "the update has no edit; expected increment, append, expire or lease");
        };
    return new Request.Update(
        Requests.keyspace(request.hasKeyspace(), request.getKeyspace()),
        Values.bytes(request.getKey()),
        edit);
  }

  private static Edit lease(UpdateRequest.Lease lease) {
    if (lease.getAction() == UpdateRequest.Lease.Action.UNRECOGNIZED) {
      throw new IllegalArgumentException(
          "unknown lease action; expected a value defined in kv.proto");
    }
    return new Edit.Lease(
        Edit.Lease.Action.of(lease.getActionValue()), lease.getId(), lease.getMillis());
  }

  private static Expire.When when(Edit.When when) {
    return switch (when) {
      case ALWAYS -> Expire.When.WHEN_UNSPECIFIED;
      case IF_NONE -> Expire.When.WHEN_IF_NONE;
      case IF_ANY -> Expire.When.WHEN_IF_ANY;
      case IF_LATER -> Expire.When.WHEN_IF_LATER;
      case IF_EARLIER -> Expire.When.WHEN_IF_EARLIER;
    };
  }

  private static Edit.When when(Expire.When when) {
    return switch (when) {
      case WHEN_UNSPECIFIED -> Edit.When.ALWAYS;
      case WHEN_IF_NONE -> Edit.When.IF_NONE;
      case WHEN_IF_ANY -> Edit.When.IF_ANY;
      case WHEN_IF_LATER -> Edit.When.IF_LATER;
      case WHEN_IF_EARLIER -> Edit.When.IF_EARLIER;
      case UNRECOGNIZED ->
          throw new IllegalArgumentException(
              "unknown expiry condition in 'when'; expected a value defined in kv.proto");
    };
  }

  static UpdateResponse update(Response response) {
    Response.Updated updated = Responses.expect(Response.Updated.class, response);
    UpdateResponse.Builder sent = UpdateResponse.newBuilder().setNumber(updated.number());
    if (updated.version() != null) {
      sent.setVersion(Values.version(updated.version()));
    }
    return sent.build();
  }

  static Response update(UpdateResponse response) {
    return new Response.Updated(
        response.hasVersion() ? Values.version(response.getVersion()) : null, response.getNumber());
  }

  static GetExpiryRequest.Builder getExpiry(Request.GetExpiry request) {
    return Requests.in(
            request.keyspace(),
            GetExpiryRequest.newBuilder(),
            GetExpiryRequest.Builder::setKeyspace)
        .setKey(Values.bytes(request.key()))
        .setConsistency(Values.consistency(request.options()));
  }

  static Request.GetExpiry getExpiry(GetExpiryRequest request) {
    return new Request.GetExpiry(
        Requests.keyspace(request.hasKeyspace(), request.getKeyspace()),
        Values.bytes(request.getKey()),
        Values.readOptions(request.getConsistency()));
  }

  static GetExpiryResponse getExpiry(Response response) {
    Response.Lifetime lifetime = Responses.expect(Response.Lifetime.class, response);
    return GetExpiryResponse.newBuilder()
        .setExists(lifetime.exists())
        .setExpiresAtMillis(lifetime.expiresAtMillis())
        .build();
  }

  static Response getExpiry(GetExpiryResponse response) {
    return new Response.Lifetime(response.getExists(), response.getExpiresAtMillis());
  }
}
