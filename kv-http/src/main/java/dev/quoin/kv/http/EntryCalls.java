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

/** One entry: its value is the body, and its version the entity tag. */
final class EntryCalls {
  /** Whether and when an entry ends; the HTTP header Expires would have it kept until then. */
  static final String EXPIRES = "Quoin-Expires";

  private static final String VALUE_TYPE = "application/octet-stream";

  private EntryCalls() {}

  static Next get(HttpCall call) {
    return Next.ask(
        new Request.Get(call.keyspace(), call.key(), call.readOptions()),
        Response.Found.class,
        found -> found(call, found));
  }

  private static Next found(HttpCall call, Response.Found found) {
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
      return tagged(Answer.of(HttpResponseStatus.NOT_MODIFIED), entry.version());
    }
    Answer answer =
        tagged(Answer.of(HttpResponseStatus.OK, VALUE_TYPE, entry.value()), entry.version());
    if (found.expiresAtMillis() != Response.Found.UNTOLD) {
      return withExpiry(answer, found.expiresAtMillis());
    }
    return new Next.Ask(
        new Request.GetExpiry(call.keyspace(), call.key(), call.readOptions()),
        response -> withExpiry(answer, response));
  }

  private static Answer withExpiry(Answer answer, long millis) {
    return millis == 0 ? answer : answer.with(EXPIRES, Instant.ofEpochMilli(millis).toString());
  }

  /** A cluster that is being upgraded knows no expiry yet, and has no entry that expires. */
  private static Answer withExpiry(Answer answer, Response response) {
    if (response instanceof Response.Failed failed && failed.code() == ErrorCode.UNSUPPORTED) {
      return answer;
    }
    if (!(response instanceof Response.Lifetime lifetime)) {
      return Problem.of(response);
    }
    return withExpiry(answer, lifetime.expiresAtMillis());
  }

  private static Answer tagged(Answer answer, Version version) {
    // Kept by browsers, and asked for again each time.
    return answer.with("ETag", EntityTags.of(version)).with("Cache-Control", "no-cache");
  }

  static Next put(HttpCall call) {
    refuse(call, HttpHeaderNames.CONTENT_RANGE, HttpResponseStatus.BAD_REQUEST);
    refuse(call, HttpHeaderNames.CONTENT_ENCODING, HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE);
    IfMatch ifMatch = IfMatch.of(call);
    boolean mustBeAbsent = mustBeAbsent(call);
    if (ifMatch != null && mustBeAbsent) {
      throw Refusal.badRequest("both If-Match and If-None-Match (expected: one of them)");
    }
    Acknowledgement by = call.acknowledgement();
    Expiry expiry = expiry(call);
    Bytes value = call.body();
    Function<PutOptions, Request> put =
        options ->
            new Request.Put(
                call.keyspace(),
                call.key(),
                value,
                (by == null ? options : options.acknowledged(by)).expires(expiry));
    Function<Response, Next> then = response -> written(call, response, mustBeAbsent);
    return ifMatch == null
        ? new Next.Ask(put.apply(mustBeAbsent ? PutOptions.ifAbsent() : PutOptions.ALWAYS), then)
        : ifMatch.write(put.compose(PutOptions::ifVersion), then);
  }

  private static Answer written(HttpCall call, Response response, boolean isNew) {
    if (response instanceof Response.Written written) {
      return Answer.of(isNew ? HttpResponseStatus.CREATED : HttpResponseStatus.NO_CONTENT)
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

  /** What is stored is what is sent, so it must not be a part of something, or packed. */
  private static void refuse(HttpCall call, CharSequence header, HttpResponseStatus status) {
    String found = call.header(header);
    if (found != null && !found.equals("identity")) {
      throw new Refusal(
          status,
          ErrorCode.INVALID_ARGUMENT,
          header + ": " + Target.shown(found) + " (expected: none, and the value as it is)");
    }
  }

  private static boolean mustBeAbsent(HttpCall call) {
    String tags = call.header(HttpHeaderNames.IF_NONE_MATCH);
    if (tags != null && !tags.equals(EntityTags.ANY)) {
      throw Refusal.badRequest(
          "If-None-Match: " + Target.shown(tags) + " (expected: * where something is written)");
    }
    return tags != null;
  }

  static Next delete(HttpCall call) {
    if (mustBeAbsent(call)) {
      throw Refusal.badRequest("If-None-Match (expected: If-Match, or no condition)");
    }
    IfMatch ifMatch = IfMatch.of(call);
    Acknowledgement by = call.acknowledgement();
    Function<DeleteOptions, Request> delete =
        options ->
            new Request.Delete(
                call.keyspace(), call.key(), by == null ? options : options.acknowledged(by));
    Function<Response, Next> then = response -> deleted(call, response);
    return ifMatch == null
        ? new Next.Ask(delete.apply(DeleteOptions.ALWAYS), then)
        : ifMatch.write(delete.compose(DeleteOptions::ifVersion), then);
  }

  private static Answer deleted(HttpCall call, Response response) {
    if (!(response instanceof Response.Counted counted)) {
      return Problem.of(response);
    }
    if (counted.count() == 0) {
      throw absent(call);
    }
    return Answer.of(HttpResponseStatus.NO_CONTENT);
  }

  private static KvException absent(HttpCall call) {
    return KvException.notApplied(
        ErrorCode.NOT_FOUND,
        "keyspace %s, key %s: absent (expected: an entry)".formatted(call.keyspace(), call.key()));
  }
}
