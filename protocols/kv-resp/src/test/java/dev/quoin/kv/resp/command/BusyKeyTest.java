package dev.quoin.kv.resp.command;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Kv;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.listener.text.TextConnection;
import dev.quoin.kv.resp.RespProtocol;
import dev.quoin.kv.resp.testing.EmbeddedClient;
import dev.quoin.kv.resp.testing.StoreHandler;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.tck.internal.FakeClock;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands on a key that another client increments before each of their requests. */
final class BusyKeyTest {
  private static final Duration ROUND_TRIP = Duration.ofMillis(70);

  private final FakeClock time = new FakeClock();
  private final StoreHandler store = new StoreHandler();
  private final long startNanos = time.nanos();
  private final EmbeddedClient client =
      new EmbeddedClient(
          new RespProtocol(Platform.system().withClock(time), TextConnection.REQUEST_TIMEOUT),
          this::handle,
          64 << 10,
          time);

  private void handle(RequestContext context, Request request, Responder responder) {
    assertThat(Duration.ofNanos(time.nanos() - startNanos))
        .isLessThan(TextConnection.REQUEST_TIMEOUT);
    time.advance(ROUND_TRIP);
    store.execute(new Request.Update(Kv.DEFAULT_KEYSPACE, utf8("n"), new Edit.Increment(1)));
    store.handle(context, request, responder);
  }

  @AfterEach
  void close() {
    client.close();
  }

  private String ask(String commands) {
    return client.ask(commands.replace("|", "\r\n")).replace("\r\n", "|");
  }

  @Test
  void transactionThatOnlyReadsSucceedsAtItsSecondAttempt() {
    assertThat(ask("SET n 0 EXAT 9000000000|MULTI|GET n|EXPIRETIME n|GET none|EXEC|"))
        .endsWith("*3|$1|4|:9000000000|$-1|");
    assertThat(store.requests()).last().isInstanceOf(Request.CloseSnapshot.class);
  }

  @Test
  void readsOfASingleKeyNeedNoSnapshot() {
    assertThat(ask("SET n 0 EXAT 9000000000|MULTI|GET n|EXPIRETIME n|EXEC|"))
        .endsWith("*2|$1|4|:9000000000|");
    assertThat(store.requests()).noneMatch(Request.OpenSnapshot.class::isInstance);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"MULTI|SET m 1|TTL n|EXEC", "RENAME n m", "RENAMENX n m", "COPY n m", "MOVE n 1"})
  void commandThatAlwaysConflictsEndsByItsDeadline(String command) {
    assertThat(ask(command + "|")).contains("TIMEOUT ", "kept changing");
    assertThat(store.execute(new Request.Get(Kv.DEFAULT_KEYSPACE, utf8("m"), ReadOptions.DEFAULT)))
        .isEqualTo(Response.Found.NOTHING);
  }

  @Test
  void rateLimiterNeedsOneRequestAndGetsTheExpiryAtItsPlace() {
    assertThat(
            ask(
                "MULTI|INCR n|EXPIRETIME n|EXPIREAT n 9000000000 NX|EXPIREAT n 8000000000 NX"
                    + "|EXPIRETIME n|PERSIST n|TTL n|DEL n|TTL n|EXPIRE n 60|EXEC|"))
        .endsWith("*10|:2|:-1|:1|:0|:9000000000|:1|:-1|:1|:-2|:0|");
    assertThat(store.requests()).singleElement().isInstanceOf(Request.Transact.class);
  }
}
