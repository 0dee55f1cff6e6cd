package dev.quoin.kv.resp.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.resp.RespProtocol;
import dev.quoin.kv.resp.testing.EmbeddedClient;
import dev.quoin.kv.resp.testing.StoreHandler;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.tck.internal.FakeClock;
import dev.quoin.kv.tck.reference.ManualScheduler;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** INFO, DBSIZE and FLUSHDB on a database that is too large for one request. */
final class KeyCountsTest {
  private final StoreHandler store = new StoreHandler();
  private final ManualScheduler scheduler = new ManualScheduler();
  private final FakeClock clock = new FakeClock();
  private int pages;
  private boolean failing;
  private int deletionsUntilFailure = Integer.MAX_VALUE;

  private final EmbeddedClient client =
      new EmbeddedClient(
          new RespProtocol(
              Platform.system().withClock(clock).withScheduler(scheduler), Duration.ofSeconds(10)),
          this::handle);

  private void handle(RequestContext context, Request request, Responder responder) {
    if (request instanceof Request.Scan) {
      pages++;
      clock.advance(Duration.ofNanos(1));
    }
    failing |= request instanceof Request.DeleteRange && deletionsUntilFailure-- == 0;
    if (request instanceof Request.GetShardMap) {
      responder.fail(KvException.notApplied(ErrorCode.UNSUPPORTED, "no cluster"));
    } else if (failing || request instanceof Request.Count) {
      responder.fail(KvException.notApplied(ErrorCode.DEADLINE_EXCEEDED, "too slow"));
    } else if (request instanceof Request.DeleteRange range) {
      responder.answer(deleteFirstKey(range), true);
    } else {
      store.handle(context, request, responder);
    }
  }

  /** Deletes a range in steps, as a cluster does, but with only one key per step. */
  private Response deleteFirstKey(Request.DeleteRange range) {
    Request scan = new Request.Scan(range.keyspace(), Scan.range(range.range()).limit(2), 1);
    List<Entry> found = ((Response.Page) store.execute(scan)).entries();
    if (found.isEmpty()) {
      return new Response.Removed(0, false);
    }
    store.execute(new Request.Delete(range.keyspace(), found.get(0).key(), DeleteOptions.ALWAYS));
    return new Response.Removed(1, found.size() > 1);
  }

  @BeforeEach
  void fill() {
    for (int i = 0; i < 2000; i++) {
      client.ask("SET k" + i + " v\r\n");
    }
  }

  @AfterEach
  void close() {
    client.close();
  }

  private String info() {
    client.send("INFO keyspace\r\n");
    while (scheduler.size() > 0) {
      scheduler.runAll();
    }
    return client.receive();
  }

  @Test
  void flushdbThatFailsHalfwayReportsHowManyKeysItDeleted() {
    deletionsUntilFailure = 20;
    assertThat(client.ask("FLUSHDB\r\n"))
        .startsWith("-TIMEOUT")
        .contains("after removing at least 20 entries", "(in doubt)");
  }

  @Test
  void dbsizeFallsBackToCountingPageByPageAfterATimeout() {
    assertThat(client.ask("DBSIZE\r\n")).isEqualTo(":2000\r\n");
    failing = true;
    assertThat(client.ask("DBSIZE\r\n")).startsWith("-TIMEOUT");
  }

  @Test
  void redisInfoReusesItsCachedKeyCountUntilItExpires() {
    assertThat(info()).contains("# Keyspace").doesNotContain("db0");
    client.ask("SET another v\r\n");
    pages = 0;
    assertThat(info()).contains("db0:keys=2000,");
    assertThat(pages).isEqualTo(1);

    clock.advance(Duration.ofNanos(1000));
    assertThat(info()).contains("db0:keys=2000,");
    assertThat(info()).contains("db0:keys=2001,");

    assertThat(client.ask("FLUSHDB\r\nSET a 1\r\n")).isEqualTo("+OK\r\n+OK\r\n");
    assertThat(info()).contains("db0:keys=1,");
  }

  @Test
  void redisInfoKeepsTheLastKeyCountWhenARecountFails() {
    info();
    clock.advance(Duration.ofNanos(1000));
    client.send("DEL k0\r\nINFO keyspace\r\n");
    failing = true;
    scheduler.runAll();
    assertThat(client.receive()).contains("db0:keys=2000,");

    failing = false;
    assertThat(info()).contains("db0:keys=1999,");
  }
}
