package dev.quoin.kv.internal.store;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Page;
import dev.quoin.kv.Usage;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The results of the API's calls, which blocking and asynchronous calls and views share. */
public final class Decoders {
  public static final Decoder<Response> RESPONSE = (_, response) -> response;

  public static final Decoder<Optional<Entry>> ENTRY =
      Decoder.of(Response.Found.class, found -> Optional.ofNullable(found.entry()));

  public static final Decoder<Map<Bytes, Entry>> ENTRIES =
      Decoder.of(Response.Entries.class, found -> byKey(found.entries()));

  public static final Decoder<Optional<Instant>> EXPIRY =
      Decoder.of(
          Response.Lifetime.class,
          found ->
              found.expiresAtMillis() == 0
                  ? Optional.empty()
                  : Optional.of(Instant.ofEpochMilli(found.expiresAtMillis())));

  public static final Decoder<Page> PAGE = Decoders::page;

  public static final Decoder<Long> COUNT =
      Decoder.of(Response.Counted.class, Response.Counted::count);

  public static final Decoder<Usage> USAGE =
      Decoder.of(Response.Counted.class, Response.Counted::usage);

  /** The version of a put or a batch. Throws if a condition has failed. */
  public static final Decoder<Version> VERSION =
      (request, response) -> applied(Response.Written.class, request, response).version();

  /** The version of a put, or nothing if its condition has failed. */
  public static final Decoder<Optional<Version>> VERSION_IF_WRITTEN =
      (request, response) ->
          response instanceof Response.ConditionFailed
              ? Optional.empty()
              : Optional.of(VERSION.decode(request, response));

  /** Whether a delete has found an entry. Throws if its condition has failed. */
  public static final Decoder<Boolean> DELETED =
      (request, response) -> applied(Response.Counted.class, request, response).count() > 0;

  /** Whether an edit has changed its entry. */
  public static final Decoder<Boolean> CHANGED =
      Decoder.of(Response.Updated.class, done -> done.version() != null);

  /** The sum or the length that an edit has left. */
  public static final Decoder<Long> NUMBER =
      Decoder.of(Response.Updated.class, Response.Updated::number);

  public static final Decoder<Response.Transacted> TRANSACTED =
      Decoder.of(Response.Transacted.class, done -> done);

  /** The entry that the first part of a transaction has read. */
  public static final Decoder<Optional<Entry>> FIRST_ENTRY =
      (request, response) ->
          ENTRY.decode(request, TRANSACTED.decode(request, response).responses().getFirst());

  private Decoders() {}

  /** Returns entries by their keys, in the same order. */
  public static Map<Bytes, Entry> byKey(List<Entry> entries) {
    Map<Bytes, Entry> found = new LinkedHashMap<>();
    for (Entry entry : entries) {
      found.put(entry.key(), entry);
    }
    return found;
  }

  private static Page page(Request request, Response response) {
    Response.Page page = Decoder.as(Response.Page.class, response, request);
    List<Entry> entries = page.entries();
    return new Page(
        entries,
        page.more() && !entries.isEmpty() && request instanceof Request.Scan first
            ? first.scan().after(entries.getLast().key(), entries.size())
            : null);
  }

  private static <R extends Response> R applied(Class<R> kind, Request write, Response response) {
    if (response instanceof Response.ConditionFailed failed) {
      if (write instanceof Request.Put put) {
        throw failed.toException(put.keyspace(), put.key(), put.options().expectedVersion());
      } else if (write instanceof Request.Delete delete) {
        throw failed.toException(
            delete.keyspace(), delete.key(), delete.options().expectedVersion());
      }
    }
    return Decoder.as(kind, response, write);
  }
}
