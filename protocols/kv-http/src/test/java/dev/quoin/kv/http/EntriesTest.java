package dev.quoin.kv.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.tck.Awaits;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Entries and keyspaces as resources, on a real node. */
final class EntriesTest {
  private static final String ENTRIES = "/v1/keyspaces/default/entries";
  private static final String[] JSON = {"Content-Type", "application/json"};

  private static WebNode node;

  @BeforeAll
  static void start(@TempDir Path directory) {
    node = WebNode.start(directory, "");
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static String tag(HttpResponse<?> response) {
    return response.headers().firstValue("ETag").orElseThrow();
  }

  @Test
  void httpPutStoresABinaryValueThatGetReturnsAndDeleteRemoves() throws Exception {
    String alice = ENTRIES + "/alice";
    byte[] value = {0, 1, (byte) 0xFF, '\r', '\n'};
    HttpResponse<byte[]> put = node.send("PUT", alice, value);
    assertThat(put.statusCode()).isEqualTo(204);

    HttpResponse<byte[]> got = node.get(alice);
    assertThat(got.statusCode()).isEqualTo(200);
    assertThat(got.body()).isEqualTo(value);
    assertThat(got.headers().firstValue("Content-Type")).contains("application/octet-stream");
    assertThat(tag(got)).isEqualTo(tag(put));
    assertThat(got.headers().firstValue("Quoin-Expires")).isEmpty();

    HttpResponse<byte[]> head = node.send("HEAD", alice, "");
    assertThat(head.body()).isEmpty();
    assertThat(head.headers().firstValue("Content-Length")).contains("5");

    assertThat(node.send("DELETE", alice, "").statusCode()).isEqualTo(204);
    assertThat(node.send("DELETE", alice, "").statusCode()).isEqualTo(404);
    assertThat(WebNode.json(node.get(alice)).get("code").asString()).isEqualTo("NOT_FOUND");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a%2Fb", "%FF%00", "%C3%BC", "a+b", "a%20b", "%25", "~;=,:@", "%3F"})
  void percentEncodedKeyMayContainAnyBytes(String key) throws Exception {
    assertThat(node.send("PUT", ENTRIES + "/" + key, key).statusCode()).isEqualTo(204);
    assertThat(node.get(ENTRIES + "/" + key).body()).isEqualTo(key.getBytes(UTF_8));
  }

  @Test
  void unencodedUtf8PathAddressesTheSameKeyAsItsEncodedForm() throws Exception {
    node.send("PUT", ENTRIES + "/%C3%B6", "raw");
    assertThat(node.sendRaw("GET " + ENTRIES + "/\u00C3\u00B6 HTTP/1.1\r\nHost: localhost\r\n\r\n"))
        .endsWith("raw");
  }

  @Test
  void ifMatchAndIfNoneMatchMakeRequestsConditional() throws Exception {
    String bob = ENTRIES + "/bob";
    HttpResponse<byte[]> first = node.send("PUT", bob, "1", "If-None-Match", "*");
    assertThat(first.statusCode()).isEqualTo(201);
    assertThat(node.send("PUT", bob, "2", "If-None-Match", "*").statusCode()).isEqualTo(412);
    HttpResponse<byte[]> second = node.send("PUT", bob, "2", "If-Match", tag(first));
    assertThat(second.statusCode()).isEqualTo(204);
    HttpResponse<byte[]> late = node.send("PUT", bob, "3", "If-Match", tag(first));
    assertThat(late.statusCode()).isEqualTo(412);
    JsonNode problem = WebNode.json(late);
    assertThat(problem.get("code").asString()).isEqualTo("CONDITION_FAILED");
    assertThat(problem.get("outcome").asString()).isEqualTo("NOT_APPLIED");
    assertThat(problem.get("status").asInt()).isEqualTo(412);

    assertThat(node.get(bob, "If-None-Match", "\"x\", W/" + tag(second)).statusCode())
        .isEqualTo(304);
    assertThat(node.get(bob, "If-None-Match", tag(first)).statusCode()).isEqualTo(200);
    assertThat(node.get(bob, "If-Match", tag(first)).statusCode()).isEqualTo(412);
    assertThat(node.get(bob, "If-Match", tag(second)).statusCode()).isEqualTo(200);

    assertThat(node.send("DELETE", bob, "", "If-Match", tag(first)).statusCode()).isEqualTo(412);
    assertThat(node.send("DELETE", bob, "", "If-Match", tag(second)).statusCode()).isEqualTo(204);
    assertThat(node.send("PUT", bob, "4", "If-Match", tag(second)).statusCode()).isEqualTo(412);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "If-Match|5.0|400",
        "If-Match|*|412",
        "If-Match|\"not a version\"|412",
        "If-Match|\"99999999999999999999.0\"|412",
        "If-None-Match|\"5.0\"|400",
        "Content-Encoding|gzip|415",
        "Content-Range|bytes 0-1/2|400"
      })
  void httpPutWithAnUnsupportedHeaderOrFailedPreconditionWritesNothing(
      String header, String value, int status) throws Exception {
    HttpResponse<byte[]> refused = node.send("PUT", ENTRIES + "/never", "x", header, value);
    assertThat(refused.statusCode()).isEqualTo(status);
    assertThat(refused.headers().firstValue("Content-Type")).contains("application/problem+json");
    assertThat(node.get(ENTRIES + "/never").statusCode()).isEqualTo(404);
  }

  @Test
  void httpPutSetsKeepsOrClearsTheExpiryAccordingToItsTtlParameter() throws Exception {
    Instant before = Instant.now();
    node.send("PUT", ENTRIES + "/session?ttl=1h", "x");
    String expires =
        node.get(ENTRIES + "/session").headers().firstValue("Quoin-Expires").orElseThrow();
    assertThat(Instant.parse(expires))
        .isBetween(before.plusSeconds(3_599), Instant.now().plusSeconds(3_601));
    node.send("PUT", ENTRIES + "/session?ttl=keep", "y");
    assertThat(node.get(ENTRIES + "/session").headers().firstValue("Quoin-Expires"))
        .contains(expires);
    node.send("PUT", ENTRIES + "/session?ttl=never", "x");
    assertThat(node.get(ENTRIES + "/session").headers().firstValue("Quoin-Expires")).isEmpty();
    node.send("PUT", ENTRIES + "/session?ttl=1ms", "x");
    Awaits.until(() -> node.get(ENTRIES + "/session").statusCode() == 404);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "/a?consistency=newest | (expected: one of",
        "/a?limit=1 | unknown parameter limit (expected: ",
        "/a?timeout=soon | (expected: a positive integer",
        "/a?timeout=2h | (expected: at most 1h)",
        "/a?timeout=1s&timeout=2s | duplicate parameter timeout",
        "/a%2 | two hexadecimal digits",
        "/a%zz | two hexadecimal digits",
        "?limit=0 | (expected: 1 to",
        "?limit=many | (expected: 1 to",
        "?reverse=perhaps | (expected: true or false)",
        "?timeout=%FF | (expected: UTF-8)"
      })
  void invalidQueryParameterOrPercentEncodingGets400(String target, String error) throws Exception {
    String answer =
        node.sendRaw("GET " + ENTRIES + target + " HTTP/1.1\r\nHost: localhost\r\n\r\n");
    assertThat(answer).startsWith("HTTP/1.1 400 Bad Request\r\n").contains(error);
  }

  @Test
  void getAcceptsConsistencyAndTimeoutParameters() throws Exception {
    node.send("PUT", ENTRIES + "/carol", "1");
    assertThat(node.get(ENTRIES + "/carol?consistency=eventual&timeout=5s").statusCode())
        .isEqualTo(200);
  }

  @Test
  void paginationReturnsAllEntriesForwardsAndInReverse() throws Exception {
    List<String> keys = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      node.send("PUT", "/v1/keyspaces/pages/entries/k" + i, "v" + i);
      keys.add("k" + i);
    }
    node.send("PUT", "/v1/keyspaces/pages/entries/%FF%FE", new byte[] {(byte) 0xFF});
    String all = "/v1/keyspaces/pages/entries?limit=3&prefix=k";
    assertThat(walk(all)).isEqualTo(keys);
    assertThat(walk("/v1/keyspaces/pages/entries?limit=4&from=k3&to=k8&consistency=linearizable"))
        .isEqualTo(keys.subList(3, 8));
    List<String> backwards = new ArrayList<>(keys);
    Collections.reverse(backwards);
    assertThat(walk(all + "&reverse")).isEqualTo(backwards);

    JsonNode last = WebNode.json(node.get("/v1/keyspaces/pages/entries?from=l")).get("entries");
    assertThat(last.get(0).get("key").get("base64").asString()).isEqualTo("//4=");
    assertThat(last.get(0).get("value").get("base64").asString()).isEqualTo("/w==");
  }

  private static List<String> walk(String first) throws Exception {
    List<String> keys = new ArrayList<>();
    String next = first;
    while (next != null) {
      JsonNode page = WebNode.json(node.get(next));
      for (JsonNode entry : page.get("entries")) {
        String key = entry.get("key").asString();
        keys.add(key);
        assertThat(entry.get("value").asString()).isEqualTo(key.replace('k', 'v'));
        assertThat(tag(node.get("/v1/keyspaces/pages/entries/" + key)))
            .isEqualTo("\"" + entry.get("version").asString() + "\"");
      }
      next = page.has("next") ? page.get("next").asString() : null;
    }
    return keys;
  }

  @Test
  void batchAppliesAllWritesAndRequiresAJsonContentType() throws Exception {
    node.send("PUT", ENTRIES + "/old", "x");
    String batch =
        """
        {"writes":[{"put":{"key":"new","value":{"base64":"/w=="}}},{"delete":{"key":"old"}}]}\
        """;
    String path = "/v1/keyspaces/default/batch";
    assertThat(node.send("POST", path, batch, JSON).statusCode()).isEqualTo(204);
    assertThat(node.get(ENTRIES + "/new").body()).containsExactly(0xFF);
    assertThat(node.get(ENTRIES + "/old").statusCode()).isEqualTo(404);
    assertThat(node.send("POST", path, "{\"writes\":[]}", JSON).statusCode()).isEqualTo(204);
    assertThat(node.send("POST", path, batch, "Content-Type", "text/plain").statusCode())
        .isEqualTo(415);
    assertThat(node.send("POST", path, batch).statusCode()).isEqualTo(415);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "[]",
        "{\"writes\":[{\"put\":{\"key\":\"half\",\"value\":\"x\"}}",
        "{\"writes\":[{\"put\":{\"key\":\"half\",\"value\":\"x\"}},{\"drop\":{\"key\":\"a\"}}]}",
        "{\"writes\":[{\"put\":{\"key\":\"half\",\"value\":\"x\"}},{\"put\":{\"key\":\"a\"}}]}",
        "{\"writes\":[{\"put\":{\"key\":\"half\",\"value\":\"\u00FF\"}}]}",
        "{\"writes\":[{\"put\":{\"key\":\"half\",\"value\":\"x\"}}]}{}"
      })
  void malformedBatchGets400AndWritesNothing(String batch) throws Exception {
    assertThat(node.send("POST", "/v1/keyspaces/default/batch", batch, JSON).statusCode())
        .isEqualTo(400);
    assertThat(node.get(ENTRIES + "/half").statusCode()).isEqualTo(404);
  }

  @Test
  void httpPutCreatesAKeyspaceAndHttpDeleteDropsIt() throws Exception {
    String shop = "/v1/keyspaces/shop";
    assertThat(node.send("PUT", shop + "?route=single", "").statusCode()).isEqualTo(201);
    assertThat(node.send("PUT", shop, "").statusCode()).isEqualTo(409);
    assertThat(node.get("/v1/keyspaces").body()).asString(UTF_8).contains("\"shop\"");
    assertThat(node.send("DELETE", shop, "").statusCode()).isEqualTo(204);
    assertThat(node.send("DELETE", shop, "").statusCode()).isEqualTo(404);
    assertThat(node.send("PUT", shop + "?route=any", "").statusCode()).isEqualTo(400);
    assertThat(node.send("PUT", "/v1/keyspaces/%FF", "").statusCode()).isEqualTo(400);
  }

  @Test
  void keyspaceWithoutARouteKeepsTheKeysOfATagTogether() throws Exception {
    String shop = "/v1/keyspaces/tagged";
    assertThat(node.send("PUT", shop, "").statusCode()).isEqualTo(201);
    String batch =
        """
        {"writes":[{"delete":{"key":"{a}1"}},{"delete":{"key":"%s"}}]}\
        """;

    assertThat(node.send("POST", shop + "/batch", batch.formatted("{a}2"), JSON).statusCode())
        .isEqualTo(204);
    assertThat(node.send("POST", shop + "/batch", batch.formatted("{b}2"), JSON).body())
        .asString(UTF_8)
        .contains("CROSS_SHARD", "route tag");
  }

  @Test
  void unknownPathGets404AndWrongMethodGets405() throws Exception {
    assertThat(node.get("/v1/keyspaces/default/entries/a/b").statusCode()).isEqualTo(404);
    assertThat(node.get("/").statusCode()).isEqualTo(404);
    HttpResponse<byte[]> post = node.send("POST", ENTRIES + "/a", "x");
    assertThat(post.statusCode()).isEqualTo(405);
    assertThat(post.headers().firstValue("Allow")).contains("DELETE, GET, HEAD, PUT");
  }

  @Test
  void valueAboveTheStoreLimitGets413() throws Exception {
    HttpResponse<byte[]> refused = node.send("PUT", ENTRIES + "/long", new byte[2 << 20]);
    assertThat(refused.statusCode()).isEqualTo(413);
    assertThat(WebNode.json(refused).get("code").asString()).isEqualTo("TOO_LARGE");
  }

  @Test
  void ifMatchAcceptsAWildcardOrAListOfEtags() throws Exception {
    String entry = ENTRIES + "/listed";
    node.send("PUT", entry, "1");
    HttpResponse<byte[]> second = node.send("PUT", entry, "2", "If-Match", "*");
    assertThat(second.statusCode()).isEqualTo(204);
    String weak = "\"0.1\", W/" + tag(second);
    assertThat(node.send("PUT", entry, "3", "If-Match", weak).statusCode()).isEqualTo(412);
    String list = "\"0.1\", \"a,b\", " + tag(second);
    assertThat(node.get(entry, "If-Match", list).body()).asString().isEqualTo("2");
    assertThat(node.send("PUT", entry, "3", "If-Match", list).statusCode()).isEqualTo(204);
    assertThat(node.send("DELETE", entry, "", "If-Match", list).statusCode()).isEqualTo(412);
    assertThat(node.send("DELETE", entry, "", "If-Match", "*").statusCode()).isEqualTo(204);
    assertThat(node.send("DELETE", entry, "", "If-Match", "*").statusCode()).isEqualTo(412);
    assertThat(node.get(entry, "If-Match", "*").statusCode()).isEqualTo(412);
  }
}
