package dev.quoin.kv.tck.transport;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.ServerTransport;
import java.util.List;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Transports that drop or change parts of requests, responses, contexts and errors. */
final class MessageMutants {
  private static final int MAX_VALUE_BYTES = 1 << 20;

  private MessageMutants() {}

  static List<WireMutant> all() {
    Class<?> records = TransportTck.Records.class;
    Class<?> frames = TransportTck.Frames.class;
    Class<?> failures = TransportTck.Failures.class;
    return List.of(
        WireMutant.handler(
            "the consistency of a read is dropped",
            records,
            "everyRequestAndResponseArrivesIntact",
            handler ->
                (context, request, responder) ->
                    handler.handle(context, withoutConsistency(request), responder)),
        WireMutant.handler(
            "a put loses its expiry",
            records,
            "everyRequestAndResponseArrivesIntact",
            handler ->
                (context, request, responder) ->
                    handler.handle(context, withoutExpiry(request), responder)),
        WireMutant.handler(
            "a transaction loses its else branch",
            records,
            "everyRequestAndResponseArrivesIntact",
            handler ->
                (context, request, responder) ->
                    handler.handle(context, withoutElseBranch(request), responder)),
        responses(
            "the index of a transaction's failed check is dropped",
            "everyRequestAndResponseArrivesIntact",
            response ->
                response instanceof Response.Transacted transacted
                    ? new Response.Transacted(
                        Math.min(transacted.failedCheck(), 0), transacted.responses())
                    : response),
        responses(
            "a counter loses its sign",
            "everyRequestAndResponseArrivesIntact",
            response ->
                response instanceof Response.Updated updated
                    ? new Response.Updated(updated.version(), Math.abs(updated.number()))
                    : response),
        responses(
            "a version loses its sign",
            "everyRequestAndResponseArrivesIntact",
            response ->
                response instanceof Response.Written written
                    ? new Response.Written(
                        new Version(
                            Math.abs(written.version().index()), written.version().ordinal()))
                    : response),
        responses(
            "facts lose their order",
            "everyRequestAndResponseArrivesIntact",
            response ->
                response instanceof Response.Described described
                    ? new Response.Described(new TreeMap<>(described.facts()).descendingMap())
                    : response),
        responses(
            "an absent version becomes version 0",
            "everyRequestAndResponseArrivesIntact",
            response ->
                response instanceof Response.ConditionFailed failed && failed.found() == null
                    ? new Response.ConditionFailed(new Version(0, 0))
                    : response),
        responses(
            "the read token of a response is dropped",
            "everyRequestAndResponseArrivesIntact",
            response -> response instanceof Response.Seen seen ? seen.response() : response),
        responses(
            "the leader hint of a redirect is dropped",
            "everyRequestAndResponseArrivesIntact",
            response ->
                response instanceof Response.Moved moved
                    ? new Response.Moved(moved.group(), null, moved.epoch())
                    : response),
        WireMutant.handler(
            "keyspace names are truncated to 255 characters",
            records,
            "keysAndKeyspaceNamesFromEmptyToVeryLongReachTheServerIntact",
            handler ->
                (context, request, responder) ->
                    handler.handle(context, withShortName(request), responder)),
        contexts(
            "an empty principal becomes null",
            "eachRequestContextFieldReachesTheServerWhenOtherFieldsAreUnset",
            context -> context(context, nullIfEmpty(context.principal()), context.hops())),
        contexts(
            "the hop count is dropped",
            "theRequestContextArrivesIntact",
            context -> context(context, context.principal(), 0)),
        contexts(
            "the deadline is extended on the server",
            "theTimeUntilARequestsDeadlineNeverGrowsInTransit",
            context -> RequestContext.until(context.deadlineNanos() + 60_000_000_000L)),
        WireMutant.server(
            "the frame size limit is ignored",
            frames,
            "anOversizedRequestIsRefusedAndTheServerStaysUsable",
            MessageMutants::unlimited),
        WireMutant.server(
            "a listener's own frame size limit is ignored",
            frames,
            "eachListenerEnforcesItsOwnFrameLimit",
            MessageMutants::unlimited),
        failures(
            "an oversized request is reported as IN_DOUBT",
            frames,
            "anOversizedRequestIsRefusedAndTheServerStaysUsable",
            failure -> new KvException(failure.code(), Outcome.IN_DOUBT, message(failure))),
        responses(
            "long values are truncated",
            frames,
            "valuesOfAllSizesArriveIntactInBothDirections",
            MessageMutants::withTruncatedValue),
        failures(
            "all failures are in doubt",
            failures,
            "everyErrorCodeAndOutcomeReachesTheClientWithItsMessage",
            failure -> new KvException(failure.code(), Outcome.IN_DOUBT, message(failure))),
        failures(
            "error messages contain only the code",
            failures,
            "everyErrorCodeAndOutcomeReachesTheClientWithItsMessage",
            failure -> new KvException(failure.code(), failure.outcome(), failure.code().name())),
        failures(
            "error messages lose non-ASCII characters",
            failures,
            "errorMessagesWithAnyCharactersReachTheClientUnchanged",
            failure ->
                new KvException(
                    failure.code(),
                    failure.outcome(),
                    message(failure).replaceAll("[^\\x00-\\x7F]", "?"))));
  }

  private static String message(KvException failure) {
    return String.valueOf(failure.getMessage());
  }

  private static WireMutant responses(String defect, String test, UnaryOperator<Response> change) {
    return responses(defect, TransportTck.Records.class, test, change);
  }

  private static WireMutant responses(
      String defect, Class<?> suite, String test, UnaryOperator<Response> change) {
    return WireMutant.responder(
        defect,
        suite,
        test,
        inner ->
            new Forwarding.ServerResponder(inner) {
              @Override
              public void answer(Response response, boolean last) {
                inner.answer(change.apply(response), last);
              }
            });
  }

  private static WireMutant failures(
      String defect, Class<?> suite, String test, UnaryOperator<KvException> change) {
    return WireMutant.onFailure(
        defect, suite, test, (inner, failure) -> inner.failed(change.apply(failure)));
  }

  private static WireMutant contexts(
      String defect, String test, UnaryOperator<RequestContext> change) {
    return WireMutant.handler(
        defect,
        TransportTck.Records.class,
        test,
        handler ->
            (context, request, responder) ->
                handler.handle(change.apply(context), request, responder));
  }

  private static @Nullable String nullIfEmpty(@Nullable String text) {
    return text == null || text.isEmpty() ? null : text;
  }

  private static RequestContext context(
      RequestContext context, @Nullable String principal, int hops) {
    return new RequestContext(
        context.deadlineNanos(),
        context.session(),
        context.sequence(),
        context.acknowledged(),
        principal,
        context.trace(),
        context.readToken(),
        context.mapEpoch(),
        hops,
        RequestContext.NO_STAMP,
        false);
  }

  private static Request withoutConsistency(Request request) {
    return request instanceof Request.Get get
        ? new Request.Get(get.keyspace(), get.key(), ReadOptions.DEFAULT)
        : request;
  }

  private static Request withoutExpiry(Request request) {
    return request instanceof Request.Put put
        ? new Request.Put(
            put.keyspace(), put.key(), put.value(), put.options().expires(Expiry.NEVER))
        : request;
  }

  private static Request withoutElseBranch(Request request) {
    return request instanceof Request.Transact transact
        ? new Request.Transact(transact.checks(), transact.then(), List.of())
        : request;
  }

  private static Request withShortName(Request request) {
    return request instanceof Request.Put put && put.keyspace().length() > 255
        ? new Request.Put(put.keyspace().substring(0, 255), put.key(), put.value(), put.options())
        : request;
  }

  private static Response withTruncatedValue(Response response) {
    if (!(response instanceof Response.Found found) || found.entry() == null) {
      return response;
    }
    Entry entry = found.entry();
    Bytes value = entry.value();
    Bytes truncated = value.length() > MAX_VALUE_BYTES ? value.slice(0, MAX_VALUE_BYTES) : value;
    return new Response.Found(new Entry(entry.key(), truncated, entry.version()));
  }

  private static ServerTransport unlimited(ServerTransport inner) {
    return new Forwarding.Server(inner) {
      @Override
      public Listener listen(ListenOptions options, RequestHandler handler) {
        return inner.listen(options.maxFrameBytes(Integer.MAX_VALUE), handler);
      }
    };
  }
}
