package dev.quoin.kv.server.access;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.server.config.SecurityConfig;
import dev.quoin.kv.server.dispatch.FakeResponder;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Responder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A transaction is authorized as a whole, and the audit log records the branch that ran. */
final class TransactionAccessTest {
  private static final Request PUT =
      new Request.Put("a", utf8("x"), utf8("secret"), PutOptions.ALWAYS);
  private static final Request DELETE = new Request.Delete("b", utf8("y"), DeleteOptions.ALWAYS);
  private static final Request GET = new Request.Get("c", utf8("z"), ReadOptions.DEFAULT);
  private static final Check ONE = new Check.Unchanged("d", utf8("v"), new Version(1, 0));
  private static final Check RANGE =
      new Check.RangeUnchanged("e", KeyRange.prefix(utf8("w/")), 0, 0);

  private static final Request.Transact ALL =
      new Request.Transact(List.of(ONE, RANGE), List.of(PUT), List.of(DELETE, GET));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "write:a write:b read:c read:d read:e/w/|",
        "read,write:*|",
        "write:b read:c read:d read:e|write:a",
        "write:a read:c read:d read:e|write:b",
        "write:a write:b read:d read:e|read:c",
        "write:a write:b read:c read:e|read:d",
        "write:a write:b read:c read:d read:e/w/x|read:e",
        "write:a/y write:b read:c read:d read:e|write:a",
      })
  void transactionNeedsPermissionForEveryCheckAndOperation(String grants, String missing) {
    Rights rights = new Rights(Stream.of(grants.split(" ")).map(Grant::parse).toList());
    assertThat(rights.missing(ALL)).isEqualTo(missing);
  }

  @Test
  void transactionOnTheAccountsKeyspaceNeedsAdminPermission() {
    Rights rights = new Rights(List.of(Grant.parse("read,write:*")));
    Check account = new Check.Unchanged(Accounts.KEYSPACE, utf8("x"), null);
    assertThat(rights.missing(new Request.Transact(List.of(account), List.of(PUT), List.of())))
        .isEqualTo("admin:*");
  }

  @Test
  void checkOfACounterNeedsReadPermission() {
    Check counter = new Check.CounterBetween("a", utf8("x"), 1, Long.MAX_VALUE);
    Request request = new Request.Transact(List.of(counter), List.of(), List.of());

    assertThat(new Rights(List.of(Grant.parse("write:a"))).missing(request)).isEqualTo("read:a");
    assertThat(new Rights(List.of(Grant.parse("read:a/x"))).missing(request)).isNull();
  }

  @Test
  void incrementInATransactionNeedsReadPermission() {
    Request add = new Request.Update("a", utf8("x"), new Edit.Increment(1));
    Rights rights = new Rights(List.of(Grant.parse("write:a")));
    assertThat(rights.missing(new Request.Transact(List.of(), List.of(add), List.of())))
        .isEqualTo("read:a");
  }

  private static List<String> auditLines(Path directory, Request request, Response answer)
      throws IOException {
    Path file = directory.resolve("audit.log");
    try (AuditLog log =
        AuditLog.open(
            new SecurityConfig.Audit(file, request instanceof Request.GetAll, 1 << 20, 1),
            Platform.system())) {
      Responder audited = log.auditIfNeeded(RequestContext.until(0), request, new FakeResponder());
      if (answer instanceof Response.Failed failed) {
        audited.fail(failed.toException());
      } else {
        audited.answer(answer, true);
      }
    }
    return Files.exists(file)
        ? Files.readAllLines(file).stream()
            .map(line -> line.replaceFirst(".*\"what\":", "").replaceFirst("}$", ""))
            .toList()
        : List.of();
  }

  @Test
  void successfulTransactionIsAuditedWithItsWrittenKeys(@TempDir Path directory)
      throws IOException {
    Response done =
        new Response.Transacted(Response.Transacted.SUCCEEDED, List.of(Response.Done.INSTANCE));
    assertThat(auditLines(directory, ALL, new Response.Seen(done, utf8("token"))))
        .containsExactly(
            "\"transact\",\"keyspace\":\"a\",\"keys\":[\"x\"],\"count\":1,\"end\":\"OK\"");
  }

  @Test
  void auditLogRecordsTheElseBranchWritesOfATransactionWhoseConditionFails(@TempDir Path directory)
      throws IOException {
    List<Response> answers = List.of(new Response.Counted(1), Response.Found.NOTHING);
    assertThat(auditLines(directory, ALL, new Response.Transacted(0, answers)))
        .containsExactly(
            "\"transact\",\"keyspace\":\"b\",\"keys\":[\"y\"],\"count\":1,\"end\":\"OK\"");
  }

  @Test
  void forbiddenTransactionIsAuditedWithEveryRequestedKeyspace(@TempDir Path directory)
      throws IOException {
    KvException denial = KvException.notApplied(ErrorCode.FORBIDDEN, "no");
    assertThat(auditLines(directory, ALL, Response.Failed.of(denial)))
        .containsExactly(
            "\"transact\",\"keyspace\":\"a\",\"keys\":[\"x\"],\"count\":1,\"end\":\"FORBIDDEN\"",
            "\"transact\",\"keyspace\":\"b\",\"keys\":[\"y\"],\"count\":1,\"end\":\"FORBIDDEN\"",
            "\"transact\",\"keyspace\":\"c\",\"keys\":[\"z\"],\"count\":1,\"end\":\"FORBIDDEN\"",
            "\"transact\",\"keyspace\":\"d\",\"keys\":[\"v\"],\"count\":1,\"end\":\"FORBIDDEN\"",
            "\"transact\",\"keyspace\":\"e\",\"keys\":[],\"count\":0,\"end\":\"FORBIDDEN\"");
  }

  @Test
  void auditLogRecordsAFailedConditionForATransactionThatWroteNothing(@TempDir Path directory)
      throws IOException {
    Request.Transact many =
        new Request.Transact(
            List.of(ONE),
            IntStream.range(0, 20)
                .<Request>mapToObj(
                    i -> new Request.Delete("b", utf8("y" + i), DeleteOptions.ALWAYS))
                .toList(),
            List.of());
    assertThat(auditLines(directory, many, new Response.Transacted(0, List.of())))
        .singleElement()
        .asString()
        .contains("\"y15\"],\"count\":20")
        .endsWith("\"end\":\"CONDITION_FAILED\"");
  }

  @Test
  void readOnlyTransactionIsNotAuditedByDefault(@TempDir Path directory) throws IOException {
    assertThat(
            auditLines(
                directory,
                new Request.Transact(List.of(ONE), List.of(GET), List.of()),
                new Response.Transacted(-1, List.of(Response.Found.NOTHING))))
        .isEmpty();
  }

  @Test
  void batchedWritesAreAuditedSinglyOnceTheyAreExecuted(@TempDir Path directory)
      throws IOException {
    Request delete = new Request.Delete("a", utf8("y"), DeleteOptions.ALWAYS);
    Response denied = new Response.Failed(ErrorCode.FORBIDDEN, Outcome.NOT_APPLIED, "no");
    Response answer =
        new Response.Many(List.of(Response.Done.INSTANCE, Request.WriteAll.LEFT_OUT, denied));
    assertThat(auditLines(directory, new Request.WriteAll("a", List.of(PUT, PUT, delete)), answer))
        .containsExactly(
            "\"put\",\"keyspace\":\"a\",\"key\":\"x\",\"end\":\"OK\"",
            "\"delete\",\"keyspace\":\"a\",\"key\":\"y\",\"end\":\"FORBIDDEN\"");
  }

  @Test
  void batchedWritesHaveDistinctCalls(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("audit.log");
    try (AuditLog log =
        AuditLog.open(new SecurityConfig.Audit(file, false, 1 << 20, 1), Platform.system())) {
      log.auditIfNeeded(
              RequestContext.until(0).withSession(1, 7, 0),
              new Request.WriteAll("a", List.of(PUT, PUT)),
              new FakeResponder())
          .answer(new Response.Many(List.of(Response.Done.INSTANCE, Response.Done.INSTANCE)), true);
    }
    assertThat(Files.readString(file)).contains("\"1-7.0\"", "\"1-7.1\"");
  }

  @Test
  void batchedGetsAreAuditedWithEveryKey(@TempDir Path directory) throws IOException {
    List<Bytes> keys = IntStream.range(0, 200).mapToObj(i -> utf8("y" + i)).toList();
    assertThat(
            auditLines(
                directory,
                new Request.GetAll("a", keys, ReadOptions.DEFAULT),
                new Response.Entries(List.of())))
        .singleElement()
        .asString()
        .contains("\"y199\"],\"count\":200");
  }
}
