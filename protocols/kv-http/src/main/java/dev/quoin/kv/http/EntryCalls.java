package dev.quoin.kv.http;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Instant;
import java.util.Objects;
import java.util.function.Function;

/** The endpoints for a single entry. The value is the body and the version is the entity tag. */
final class EntryCalls {
  /** The header with an entry's expiry. The standard Expires would make caches keep the value. */
  static final String EXPIRES = "Quoin-Expires";

  private static final String VALUE_TYPE = "application/octet-stream";

  private EntryCalls() {}

  static NextAction get(HttpCall call) {
    return NextAction.send(
        new Request.Get(call.keyspace(), call.key(), call.readOptions()),
        Response.Found.class,
        found -> found(call, found));
  }

  private static NextAction found(HttpCall call, Response.Found found) {
    Entry entry = found.entry();
    IfMatch ifMatch = IfMatch.of(call);
    if (ifMatch != null) {
      ifMatch.require(entry == null ? null : entry.version());
    }
    if (entry == null) {
      throw absent(call);
    }
    String known = call.header(HttpHeaderNames.IF_NONE_MATCH);
    if (known != null && EntityTags.matches(known, entry.version())) {
      return tagged(HttpReply.of(HttpResponseStatus.NOT_MODIFIED), entry.version());
    }
    HttpReply reply =
        tagged(HttpReply.of(HttpResponseStatus.OK, VALUE_TYPE, entry.value()), entry.version());
    if (found.expiresAtMillis() != Response.Found.UNKNOWN_EXPIRY) {
      return withExpiry(reply, found.expiresAtMillis());
    }
    return new NextAction.Call(
        new Request.GetExpiry(call.keyspace(), call.key(), call.readOptions()),
        response -> withExpiry(reply, response));
  }

  private static HttpReply withExpiry(HttpReply reply, long millis) {
    return millis == 0 ? reply : reply.with(EXPIRES, Instant.ofEpochMilli(millis).toString());
  }

  /** Adds the expiry header. */
  private static HttpReply withExpiry(HttpReply reply, Response response) {

    if (!(response instanceof Response.Lifetime lifetime)) {
      return Problem.of(response);
    }
    return withExpiry(reply, lifetime.expiresAtMillis());
  }

  private static HttpReply tagged(HttpReply reply, Version version) {
    // Browsers may cache the value but must revalidate it on every use.
    return reply.with("ETag", EntityTags.of(version)).with("Cache-Control", "no-cache");
  }

  static NextAction put(HttpCall call) {
    refuse(call, HttpHeaderNames.CONTENT_RANGE, HttpResponseStatus.BAD_REQUEST);
    refuse(call, HttpHeaderNames.CONTENT_ENCODING, HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE);
    IfMatch ifMatch = IfMatch.of(call);
    boolean mustBeAbsent = mustBeAbsent(call);
    if (ifMatch != null && mustBeAbsent) {
      throw HttpException.badRequest("If-Match and If-None-Match cannot be used together");
    }
    Acknowledgement ack = call.acknowledgement();
    Expiry expiry = expiry(call);
    Bytes value = call.body();
    Function<PutOptions, Request> put =
        options ->
            new Request.Put(
                call.keyspace(),
                call.key(),
                value,
                (ack == null ? options : options.acknowledged(ack)).expires(expiry));
    Function<Response, NextAction> then = response -> written(call, response, mustBeAbsent);
    return ifMatch == null
        ? new NextAction.Call(
            put.apply(mustBeAbsent ? PutOptions.ifAbsent() : PutOptions.ALWAYS), then)
        : ifMatch.write(put.compose(PutOptions::ifVersion), then);
  }

  private static HttpReply written(HttpCall call, Response response, boolean isNew) {
    if (response instanceof Response.Written written) {
      return HttpReply.of(isNew ? HttpResponseStatus.CREATED : HttpResponseStatus.NO_CONTENT)
          .with("ETag", EntityTags.of(written.version()));
    }
    return response instanceof Response.ConditionFailed failed
        ? Problem.of(failed.toException(call.keyspace(), call.key(), null))
        : Problem.of(response);
  }

  private static Expiry expiry(HttpCall call) {
    String text = call.text("ttl");
    if (text == null || text.equals("never")) {
      return Expiry.NEVER;
    }
    return text.equals("keep")
        ? Expiry.KEPT
        : Expiry.after(Objects.requireNonNull(call.time("ttl")));
  }

  /** Rejects a partial or compressed body, because the body is stored exactly as it is sent. */
  private static void refuse(HttpCall call, CharSequence header, HttpResponseStatus status) {
    String found = call.header(header);
    if (found != null && !found.equals("identity")) {
      throw new HttpException(
          status,
          ErrorCode.INVALID_ARGUMENT,
          header
              + ": "
              + RequestTarget.shown(found)
              + " is not supported; send the whole value without encoding");
    }
  }

  private static boolean mustBeAbsent(HttpCall call) {
    String tags = call.header(HttpHeaderNames.IF_NONE_MATCH);
    if (tags != null && !tags.equals(EntityTags.ANY)) {
      throw HttpException.badRequest(
          "If-None-Match must be * for a write but is " + RequestTarget.shown(tags));
    }
    return tags != null;
  }

  static NextAction delete(HttpCall call) {
    if (mustBeAbsent(call)) {
      throw HttpException.badRequest(
          "DELETE does not support If-None-Match; use If-Match or no condition");
    }
    IfMatch ifMatch = IfMatch.of(call);
    Acknowledgement ack = call.acknowledgement();
    Function<DeleteOptions, Request> delete =
        options ->
            new Request.Delete(
                call.keyspace(), call.key(), ack == null ? options : options.acknowledged(ack));
    Function<Response, NextAction> then = response -> deleted(call, response);
    return ifMatch == null
        ? new NextAction.Call(delete.apply(DeleteOptions.ALWAYS), then)
        : ifMatch.write(delete.compose(DeleteOptions::ifVersion), then);
  }

  private static HttpReply deleted(HttpCall call, Response response) {
    if (!(response instanceof Response.Counted counted)) {
      return Problem.of(response);
    }
    if (counted.count() == 0) {
      throw absent(call);
    }
    return HttpReply.of(HttpResponseStatus.NO_CONTENT);
  }

  private static KvException absent(HttpCall call) {
    return KvException.notApplied(
        ErrorCode.NOT_FOUND, "keyspace %s has no key %s".formatted(call.keyspace(), call.key()));
  }
}
