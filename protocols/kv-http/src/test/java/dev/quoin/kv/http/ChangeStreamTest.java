package dev.quoin.kv.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.internal.FakeClock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An event stream polls the node only as fast and as long as its client reads. */
final class ChangeStreamTest {
  private static final ListenOptions ANY_PORT = ListenOptions.at(new Endpoint("localhost", 0));
  private static final String TARGET = "/v1/keyspaces/a/changes";
  private static final int VALUE_BYTES = 1 << 20;

  /** The number of values that may fit in the socket buffers. */
  private static final int MAX_AHEAD = 20;

  private final AtomicInteger polls = new AtomicInteger();

  private Response.Changes change(int valueBytes) {
    int position = polls.incrementAndGet();
    Response.Changed changed =
        new Response.Changed(
            position,
            Bytes.utf8("k"),
            Bytes.utf8("v".repeat(valueBytes)),
            new Version(position, 0),
            0,
            null);
    return new Response.Changes(
        1, List.of(new Response.Changes.Part(1, position, List.of(changed))));
  }

  @Test
  @Tag("integration")
  void eventStreamAppliesBackpressureForASlowReader() throws Exception {
    FakeClock clock = new FakeClock(Platform.system().clock());
    AtomicInteger probes = new AtomicInteger();
    RequestHandler handler =
        (context, request, responder) -> {
          if (request instanceof Request.Watch) {
            clock.advance(Duration.ofMillis(300));
            responder.answer(change(VALUE_BYTES), true);
          } else {
            // A stream that lasts also probes its shards.
            probes.incrementAndGet();
            responder.fail(KvException.notApplied(ErrorCode.UNSUPPORTED, "no probes"));
          }
        };
    HttpOptions options =
        HttpOptions.builder().platform(Platform.system().withClock(clock)).build();
    try (Listener listener = HttpTransport.server(options).listen(ANY_PORT, handler);
        EventReader reader = new EventReader(listener.endpoint().port(), TARGET)) {
      for (int received = 1; received <= 50; received++) {
        assertThat(reader.change().get("version").asString()).isEqualTo(received + ".0");
        assertThat(polls.get()).isBetween(received, received + MAX_AHEAD);
      }
      assertThat(probes.get()).isPositive();
    }
  }

  @Test
  void eventStreamRetriesWhenTheNodeIsUnavailable() throws Exception {
    AtomicInteger attempts = new AtomicInteger();
    RequestHandler handler =
        (context, request, responder) -> {
          if (attempts.incrementAndGet() == 2) {
            responder.fail(KvException.notApplied(ErrorCode.UNAVAILABLE, "no leader"));
          } else if (attempts.get() <= 3) {
            responder.answer(change(1), true);
          }
        };
    try (Listener listener = HttpTransport.server().listen(ANY_PORT, handler);
        EventReader reader = new EventReader(listener.endpoint().port(), TARGET)) {
      reader.change();
      assertThat(reader.change().get("version").asString()).isEqualTo("2.0");
    }
  }

  @Test
  void eventStreamEndsWithUnavailableIfItsPollsKeepFailing() throws Exception {
    FakeClock clock = new FakeClock(Platform.system().clock());
    AtomicInteger attempts = new AtomicInteger();
    RequestHandler handler =
        (context, request, responder) -> {
          if (attempts.incrementAndGet() == 1) {
            responder.answer(change(1), true);
          } else {
            clock.advance(Duration.ofSeconds(4));
            responder.fail(KvException.notApplied(ErrorCode.DEADLINE_EXCEEDED, "no leader"));
          }
        };
    HttpOptions options =
        HttpOptions.builder().platform(Platform.system().withClock(clock)).build();
    try (Listener listener = HttpTransport.server(options).listen(ANY_PORT, handler);
        EventReader reader = new EventReader(listener.endpoint().port(), TARGET)) {
      reader.change();

      assertThat(String.join("\n", reader.block()))
          .startsWith("event: error")
          .contains("UNAVAILABLE", "no leader", "another node");
      assertThat(reader.block()).as("the end of the connection").isEmpty();
    }
  }

  @Test
  void clientDisconnectClosesTheEventStreamAndStopsPolling() throws Exception {
    AtomicInteger waiting = new AtomicInteger();
    RequestHandler handler =
        (context, request, responder) -> {
          if (((Request.Watch) request).waitMillis() == 0) {
            responder.answer(change(1), true);
          } else {
            waiting.incrementAndGet();
          }
        };
    try (Listener listener = HttpTransport.server().listen(ANY_PORT, handler)) {
      try (EventReader reader = new EventReader(listener.endpoint().port(), TARGET)) {
        reader.change();
        Awaits.until("the long poll", () -> waiting.get() == 1);
        assertThat(listener.connections()).isEqualTo(1);
      }
      Awaits.until("the connection to close", () -> listener.connections() == 0);
      assertThat(waiting.get()).isEqualTo(1);
    }
  }
}
