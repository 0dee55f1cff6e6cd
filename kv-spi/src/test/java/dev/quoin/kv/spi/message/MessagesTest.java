package dev.quoin.kv.spi.message;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class MessagesTest {
  private static final Request GET = new Request.Get("k", utf8("a"), ReadOptions.DEFAULT);
  private static final Request PUT = new Request.Put("k", utf8("a"), utf8("v"), PutOptions.ALWAYS);
  private static final Request DELETE = new Request.Delete("k", utf8("a"), DeleteOptions.ALWAYS);

  @Test
  void isWriteIsTrueOnlyForMutatingRequests() {
    List<Request> reads =
        List.of(
            new Request.Ping(),
            new Request.Describe(),
            new Request.ListKeyspaces(),
            GET,
            new Request.GetAll("k", List.of(utf8("a")), ReadOptions.DEFAULT),
            new Request.Scan("k", Scan.all(), 1),
            new Request.Count("k", KeyRange.all()),
            new Request.Many(List.of(GET)));
    List<Request> writes =
        List.of(
            new Request.OpenSession(7),
            PUT,
            DELETE,
            new Request.DeleteRange("k", KeyRange.all()),
            new Request.Batch("k", Batch.builder().delete(utf8("a")).build()),
            new Request.Many(List.of(GET, PUT)));
    assertThat(reads).noneMatch(Request::isWrite);
    assertThat(writes).allMatch(Request::isWrite);
  }

  @Test
  void requestsAndResponsesMakeDefensiveCopiesOfTheirCollections() {
    List<Bytes> keys = new ArrayList<>(List.of(utf8("a")));
    Request.GetAll all = new Request.GetAll("k", keys, ReadOptions.DEFAULT);
    Entry entry = new Entry(utf8("a"), utf8("v"), new Version(1, 0));
    List<Entry> entries = new ArrayList<>(List.of(entry));
    Response.Page page = new Response.Page(entries, true);
    Response.Entries found = new Response.Entries(entries);
    List<String> names = new ArrayList<>(List.of("x"));
    Response.Names named = new Response.Names(names);
    Map<String, String> facts = new LinkedHashMap<>(Map.of("version", "1"));
    Response.Described described = new Response.Described(facts);
    List<Response> responses = new ArrayList<>(List.of(Response.Done.INSTANCE));
    Response.Many many = new Response.Many(responses);
    keys.clear();
    entries.clear();
    names.clear();
    facts.clear();
    responses.clear();
    assertThat(all.keys()).hasSize(1);
    assertThat(page.entries()).hasSize(1);
    assertThat(found.entries()).hasSize(1);
    assertThat(named.names()).hasSize(1);
    assertThat(described.facts()).hasSize(1);
    assertThat(many.responses()).hasSize(1);
  }

  @Test
  void requestConstructorsRejectAScanOfZeroPagesAndAPingInsideABatch() {
    assertThatThrownBy(() -> new Request.Scan("k", Scan.all(), 0))
        .hasMessage("pages: 0 (expected: >= 1)");
    assertThatThrownBy(() -> new Request.Many(List.of(new Request.Ping())))
        .hasMessageContaining("only Get, Put, Update and Delete, but got Ping");
  }

  @Test
  void exceptionKeepsItsCodeAndMessageWhenConvertedToAnErrorResponseAndBack() {
    KvException failure = new KvException(ErrorCode.NO_SPACE, Outcome.IN_DOUBT, "full");
    KvException back = Response.Failed.of(failure).toException();
    assertThat(back.code()).isEqualTo(ErrorCode.NO_SPACE);
    assertThat(back.outcome()).isEqualTo(Outcome.IN_DOUBT);
    assertThat(back).hasMessage("full");
  }

  @Test
  void failedConditionMessageNamesTheActualAndExpectedVersion() {
    Version found = new Version(3, 1);
    assertThat(new Response.ConditionFailed(found).toException("k", utf8("a"), null))
        .hasMessageContaining("version 3.1")
        .hasMessageContaining("already exists");
    KvException gone =
        new Response.ConditionFailed(null).toException("k", utf8("a"), new Version(9, 0));
    assertThat(gone)
        .hasMessageContaining("does not exist")
        .hasMessageContaining("requires version 9.0");
    assertThat(gone.code()).isEqualTo(ErrorCode.CONDITION_FAILED);
    assertThat(gone.outcome()).isEqualTo(Outcome.NOT_APPLIED);
  }

  @Test
  void requestContextReturnsTheTimeUntilItsDeadlineAndItsSessionIdentifiers() {
    RequestContext context = RequestContext.until(100).withSession(7, 2, 1);
    assertThat(context.remainingNanos(40)).isEqualTo(60);
    assertThat(context.session()).isEqualTo(7);
    assertThat(context.sequence()).isEqualTo(2);
    assertThat(context.acknowledged()).isEqualTo(1);
    assertThat(context.hops()).isZero();
    assertThat(context.principal()).isNull();
  }

  @Test
  void argumentChecksRejectBadKeyspaceNamesEmptyKeysAndNonPositiveTimeouts() {
    Arguments.checkKeyspace("users.v-2_A");
    Arguments.checkKey("k", utf8("a"));
    Arguments.checkTimeout(Duration.ofNanos(1));
    for (String wrong : List.of("", ".a", "-a", "a b", "a".repeat(65))) {
      assertRejected(() -> Arguments.checkKeyspace(wrong));
    }
    assertRejected(() -> Arguments.checkKey("k", Bytes.EMPTY));
    assertRejected(() -> Arguments.checkTimeout(Duration.ZERO));
    assertRejected(() -> Arguments.checkTimeout(Duration.ofSeconds(-1)));
    assertThat(Arguments.nanos(Duration.ofMillis(3))).isEqualTo(3_000_000);
    assertThat(Arguments.nanos(Duration.ofSeconds(Long.MAX_VALUE))).isPositive();
  }

  private static void assertRejected(ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            KvException.class,
            e -> {
              assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
              assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED);
            });
  }
}
