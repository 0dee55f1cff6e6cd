package dev.quoin.kv.http;

import static dev.quoin.kv.Bytes.utf8;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the mapping between JSON transactions and store requests and responses. */
final class TransactionsTest {
  private static final Version VERSION = new Version(17, 0);

  private final BlockingQueue<Request> requests = new LinkedBlockingQueue<>();
  private Response next = Response.Done.INSTANCE;

  private final Listener listener =
      HttpTransport.server()
          .listen(
              ListenOptions.at(new Endpoint("localhost", 0)),
              (context, request, responder) -> {
                requests.add(request);
                if (next instanceof Response.Failed failed) {
                  responder.fail(failed.toException());
                } else {
                  responder.answer(next, true);
                }
              });

  @AfterEach
  void close() {
    listener.close();
  }

  private HttpResponse<String> post(String body) throws IOException, InterruptedException {
    return HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(
                    URI.create(
                        "http://localhost:%s/v1/transactions"
                            .formatted(listener.endpoint().port())))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build(),
            HttpResponse.BodyHandlers.ofString(UTF_8));
  }

  private static Response transacted(int failedCheck, Response... parts) {
    return new Response.Transacted(failedCheck, List.of(parts));
  }

  @Test
  void httpTransactionEndpointConvertsJsonToAStoreRequestAndItsResultsToJson() throws Exception {
    Entry sum = new Entry(utf8("n"), utf8("-5"), VERSION);
    next =
        transacted(
            Response.Transacted.SUCCEEDED,
            Response.Done.INSTANCE,
            new Response.Counted(1),
            new Response.Updated(null, -5),
            new Response.Found(sum),
            new Response.Found(new Entry(utf8("x"), utf8("1"), VERSION)),
            Response.Found.NOTHING);
    HttpResponse<String> answer =
        post(
            """
            {"if":[{"keyspace":"a","key":"x","version":"17.0"},{"key":"y","absent":true}],
             "then":[{"put":{"keyspace":"a","key":"x","value":"1","ttl":"5m"}},
                     {"delete":{"key":{"base64":"/w=="}}},
                     {"increment":{"key":"n","delta":-5}},
                     {"get":{"keyspace":"a","key":"x"}},
                     {"get":{"key":"none"}}],
             "else":[{"increment":{"key":"n"}}]}\
            """);
    assertThat(answer.statusCode()).isEqualTo(200);
    assertThat(answer.body())
        .isEqualTo(
            "{\"succeeded\":true,\"results\":[{\"key\":\"x\"},{\"key\":{\"base64\":\"/w==\"}},"
                + "{\"key\":\"n\",\"number\":-5},{\"key\":\"x\",\"value\":\"1\",\"version\":\"17.0\"},null]}\n");
    Request sumOf = new Request.Get("default", utf8("n"), ReadOptions.DEFAULT);
    assertThat(requests)
        .containsExactly(
            new Request.Transact(
                List.of(
                    new Check.Unchanged("a", utf8("x"), VERSION),
                    new Check.Unchanged("default", utf8("y"), null)),
                List.of(
                    new Request.Put(
                        "a",
                        utf8("x"),
                        utf8("1"),
                        PutOptions.ALWAYS.expires(Expiry.after(Duration.ofMinutes(5)))),
                    new Request.Delete(
                        "default", Bytes.copyOf(new byte[] {-1}), DeleteOptions.ALWAYS),
                    new Request.Update("default", utf8("n"), new Edit.Increment(-5)),
                    sumOf,
                    new Request.Get("a", utf8("x"), ReadOptions.DEFAULT),
                    new Request.Get("default", utf8("none"), ReadOptions.DEFAULT)),
                List.of(new Request.Update("default", utf8("n"), new Edit.Increment(1)), sumOf)));
  }

  @Test
  void httpTransactionWithAFailedConditionReturns200AndTheElseBranchResults() throws Exception {
    next = transacted(0, Response.Found.NOTHING);
    HttpResponse<String> answer =
        post("{\"if\":[{\"key\":\"a\",\"absent\":true}],\"else\":[{\"get\":{\"key\":\"a\"}}]}");
    assertThat(answer.statusCode()).isEqualTo(200);
    assertThat(answer.body()).isEqualTo("{\"succeeded\":false,\"results\":[null]}\n");
  }

  @Test
  void emptyTransactionSucceedsWithoutReachingTheStore() throws Exception {
    assertThat(post("{}").body()).isEqualTo("{\"succeeded\":true,\"results\":[]}\n");
    assertThat(requests).isEmpty();
  }

  @Test
  void transactionConflictGets409() throws Exception {
    next = Response.Failed.of(KvException.notApplied(ErrorCode.CONFLICT, "others were faster"));
    HttpResponse<String> answer = post("{\"then\":[{\"delete\":{\"key\":\"a\"}}]}");
    assertThat(answer.statusCode()).isEqualTo(409);
    assertThat(answer.body()).contains("\"code\":\"CONFLICT\"", "\"outcome\":\"NOT_APPLIED\"");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "[]",
        "{\"if\":{}}",
        "{\"when\":[]}",
        "{\"then\":[],\"then\":[]}",
        "{\"then\":[{\"delete\":{\"key\":\"a\"}}]} {}",
        "{\"then\":[{\"delete\":{\"key\":\"a\"}}",
        "{\"then\":[{\"delete\":{\"key\":\"a\"},\"get\":{\"key\":\"a\"}}]}",
        "{\"then\":[{\"delete\":{}}]}",
        "{\"then\":[{}]}",
        "{\"then\":[1]}",
        "{\"then\":[{\"drop\":{\"key\":\"a\"}}]}",
        "{\"then\":[{\"put\":{\"key\":\"a\"}}]}",
        "{\"then\":[{\"put\":{\"key\":\"a\",\"value\":\"1\",\"ttl\":0}}]}",
        "{\"then\":[{\"increment\":{\"key\":\"a\",\"delta\":1.5}}]}",
        "{\"if\":[{\"key\":\"a\"}]}",
        "{\"if\":[{\"key\":\"a\",\"absent\":false}]}",
        "{\"if\":[{\"key\":\"a\",\"absent\":true,\"version\":\"1.0\"}]}",
        "{\"if\":[{\"key\":\"a\",\"version\":\"first\"}]}",
        "{\"if\":[{\"key\":\"a\",\"version\":\"99999999999999999999.0\"}]}"
      })
  void malformedTransactionGets400WithoutReachingTheStore(String body) throws Exception {
    HttpResponse<String> answer = post(body);
    assertThat(answer.statusCode()).isEqualTo(400);
    assertThat(answer.body())
        .contains("\"detail\":\"invalid request body: ")
        .containsAnyOf(
            "(expected",
            "JSON",
            "must be",
            "missing field",
            "; the format is",
            "; use the version");
    assertThat(requests).isEmpty();
  }
}
