package dev.quoin.kv.tck.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.tck.Seeds;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that every field of every request, response and context survives the transport. */
abstract class RecordTck extends TransportSuite {
  private static final int ROUNDS = 60;

  RecordTck(TransportTck kit) {
    super(kit);
  }

  @Test
  void everyRequestAndResponseArrivesIntact() throws Exception {
    RandomRecords records = new RandomRecords(Seeds.next("requests and responses"));
    RandomResponses answers = new RandomResponses(records);
    for (int round = 0; round < Seeds.rounds(ROUNDS); round++) {
      for (Request request : records.requests()) {
        echo(request, answers.answers(request));
      }
      if (client.carriesWriteAll()) {
        Request writes = records.writeAll();
        echo(writes, answers.answers(writes));
      }
    }
  }

  private void echo(Request request, List<Response> answers) throws Exception {
    CallProbe probe = newProbe();
    var call = connection.call(within(LONG), request, probe);
    call.request(answers.size());
    TestNode.Arrival arrival = node.next();
    assertThat(comparable(arrival.request())).isEqualTo(comparable(request));
    for (int i = 0; i < answers.size(); i++) {
      arrival.responder().answer(answers.get(i), i == answers.size() - 1);
    }
    assertThat(probe.all().stream().map(RecordTck::comparable).toList())
        .as("responses to %s", request)
        .isEqualTo(answers.stream().map(RecordTck::comparable).toList());
  }

  @Test
  void keysAndKeyspaceNamesFromEmptyToVeryLongReachTheServerIntact() throws Exception {
    for (int length : new int[] {0, 1, 127, 128, 480, 16_383, 16_384, 65_535, 65_536, 70_000}) {
      byte[] key = new byte[length];
      Arrays.fill(key, (byte) 0xFF);
      Request.Put put =
          new Request.Put(
              "k".repeat(length), Bytes.copyOf(key), Bytes.EMPTY, PutOptions.ifAbsent());
      echo(put, List.of(new Response.Written(new Version(-1, -1))));
    }
  }

  @Test
  void theRequestContextArrivesIntact() throws Exception {
    RandomRecords records = new RandomRecords(Seeds.next("theRequestContextArrivesIntact"));
    for (int round = 0; round < Seeds.rounds(200); round++) {
      long deadline = kit.clock().nanos() + LONG.toNanos();
      check(records.context(deadline), round % 2 == 0 ? write(round) : read(round));
    }
  }

  @Test
  void eachRequestContextFieldReachesTheServerWhenOtherFieldsAreUnset() throws Exception {
    long deadline = kit.clock().nanos() + LONG.toNanos();
    RequestContext none = RequestContext.until(deadline);
    String trace = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
    Bytes token = Bytes.utf8("token");
    List<RequestContext> contexts =
        List.of(
            none,
            none.withSession(-1, 1, 0),
            none.withSession(7, 0, 3),
            none.withSession(Long.MIN_VALUE, Long.MAX_VALUE, Long.MAX_VALUE),
            new RequestContext(
                deadline, 0, 0, 0, "Zoë", null, null, 0, 0, RequestContext.NO_STAMP, false),
            new RequestContext(
                deadline, 0, 0, 0, "", null, null, 0, 0, RequestContext.NO_STAMP, false),
            new RequestContext(
                deadline, 0, 0, 0, null, trace, null, 0, 0, RequestContext.NO_STAMP, false),
            new RequestContext(
                deadline, 0, 0, 0, null, null, token, 0, 0, RequestContext.NO_STAMP, false),
            new RequestContext(
                deadline, 0, 0, 0, null, null, Bytes.EMPTY, 0, 0, RequestContext.NO_STAMP, false),
            new RequestContext(
                deadline, 0, 0, 0, null, null, null, 1L << 40, 0, RequestContext.NO_STAMP, false),
            new RequestContext(
                deadline, 0, 0, 0, null, null, null, 0, 1, RequestContext.NO_STAMP, false));
    for (RequestContext context : contexts) {
      check(context, write(1));
    }
  }

  private void check(RequestContext context, Request request) throws Exception {
    CallProbe probe = call(connection, context, request);
    TestNode.Arrival arrival = node.next();
    assertThat(withoutDeadline(arrival.context())).isEqualTo(withoutDeadline(context));
    arrival.answer(TestNode.echoOf(request));
    assertThat(probe.answer()).isEqualTo(TestNode.echoOf(request));
  }

  private static RequestContext withoutDeadline(RequestContext context) {
    return context.withDeadline(0);
  }

  @Test
  void theTimeUntilARequestsDeadlineNeverGrowsInTransit() throws Exception {
    for (Duration time : List.of(Duration.ofSeconds(20), LONG, Duration.ofDays(365))) {
      CallProbe probe = call(connection, within(time), read(1));
      TestNode.Arrival arrival = node.next();
      long remaining = arrival.context().remainingNanos(kit.clock().nanos());
      assertThat(remaining)
          .as("nanoseconds left on the server of a timeout of %s", time)
          .isLessThanOrEqualTo(time.toNanos())
          .isGreaterThan(time.minusSeconds(15).toNanos());
      arrival.answer(TestNode.echoOf(read(1)));
      probe.answer();
    }
  }

  /** Returns a value to compare in place of the request, because batches and scans lack equals. */
  private static Object comparable(Request request) {
    if (request.type() == RequestType.BATCH) {
      Request.Batch batch = (Request.Batch) request;
      return List.of(batch.keyspace(), batch.batch().writes());
    }
    if (request.type() == RequestType.SCAN) {
      Request.Scan scan = (Request.Scan) request;
      Scan what = scan.scan();
      return List.of(
          scan.keyspace(),
          what.range(),
          what.isReverse(),
          what.limit(),
          what.pageBytes(),
          what.isKeysOnly(),
          what.readOptions(),
          scan.pages());
    }
    return request;
  }

  /** Returns a value to compare in place of the response, including the order of its facts. */
  private static Object comparable(Response response) {
    return response instanceof Response.Described described
        ? List.of(
            List.copyOf(described.facts().entrySet()), Optional.ofNullable(described.status()))
        : response;
  }
}
