package dev.quoin.kv.transport.netty.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.listener.server.Match;
import dev.quoin.kv.listener.text.TextConnection;
import dev.quoin.kv.resp.testing.EmbeddedClient;
import dev.quoin.kv.resp.testing.ManualExecutor;
import dev.quoin.kv.resp.testing.StoreHandler;
import dev.quoin.kv.spi.message.Request;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the responses of the JSON lines protocol. */
final class JsonLinesTest {
  private final StoreHandler node = new StoreHandler();
  private final JsonProtocol protocol = new JsonProtocol(TextConnection.REQUEST_TIMEOUT);
  private final EmbeddedClient client = new EmbeddedClient(protocol, node);

  @AfterEach
  void close() {
    assertThat(client.uncaught()).isNull();
    client.close();
  }

  private String ask(String... lines) {
    for (String line : lines) {
      client.send((line.replace('\'', '"') + "\n").getBytes(StandardCharsets.UTF_8));
    }
    String received = client.receive();
    return new String(received.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8)
        .replace('"', '\'')
        .replace('\n', ' ')
        .strip();
  }

  @Test
  void jsonProtocolReadsBackAStoredValueUntilItIsRemoved() {
    assertThat(ask("{'Set':{'key':'user:1','value':'Alice'}}")).isEqualTo("{'Ok':null}");
    assertThat(ask("{'Get':{'key':'user:1'}}")).isEqualTo("{'Ok':'Alice'}");
    assertThat(ask("{'Scan':{'prefix':'user:'}}")).isEqualTo("{'Ok':[['user:1','Alice']]}");
    assertThat(ask("{'Remove':{'key':'user:1'}}")).isEqualTo("{'Ok':null}");
    assertThat(ask("{'Remove':{'key':'user:1'}}")).isEqualTo("{'Err':'Key not found'}");
    assertThat(ask("{'Get':{'key':'user:1'}}")).isEqualTo("{'Ok':null}");
    assertThat(ask("{'Scan':{}}")).isEqualTo("{'Ok':[]}");
  }

  @Test
  void jsonProtocolIncrementAppendAndExpireRequestsModifyTheStoredEntry() {
    assertThat(ask("{'Incr':{'key':'n'}}", "{'Incr':{'key':'n','by':-5}}", "{'Get':{'key':'n'}}"))
        .isEqualTo("{'Ok':1} {'Ok':-4} {'Ok':'-4'}");
    assertThat(ask("{'Append':{'key':'n','value':'x'}}", "{'Incr':{'key':'n'}}"))
        .isEqualTo(
            "{'Ok':3} {'Err':'CONDITION_FAILED: key n: the value is not a 64-bit decimal integer'}");
    assertThat(ask("{'Expiry':{'key':'n'}}", "{'Expiry':{'key':'none'}}"))
        .isEqualTo("{'Ok':null} {'Err':'Key not found'}");
    assertThat(ask("{'Expire':{'key':'n','ttl':'2h'}}", "{'Expire':{'key':'none','ttl':5}}"))
        .isEqualTo("{'Ok':null} {'Err':'Key not found'}");
    assertThat(ask("{'Expiry':{'key':'n'}}")).matches("\\{'Ok':'20..-..-..T..:..:.*Z'}");
    assertThat(ask("{'Expire':{'key':'n'}}", "{'Expiry':{'key':'n'}}"))
        .isEqualTo("{'Ok':null} {'Ok':null}");
  }

  @ParameterizedTest
  @CsvSource({
    "30,30000",
    "'500ms',500",
    "'30s',30000",
    "'5m',300000",
    "'2h',7200000",
    "'7d',604800000"
  })
  void jsonProtocolAcceptsATtlInSecondsOrWithATimeUnit(String ttl, long millis) {
    String written = ttl.matches("[0-9]+") ? ttl : "'" + ttl + "'";
    assertThat(ask("{'Set':{'key':'a','value':'1','ttl':" + written + "}}"))
        .isEqualTo("{'Ok':null}");
    assertThat(node.requests())
        .singleElement()
        .isInstanceOfSatisfying(
            Request.Put.class,
            put ->
                assertThat(put.options())
                    .isEqualTo(PutOptions.ALWAYS.expiresAfter(Duration.ofMillis(millis))));
  }

  @Test
  void keyspaceFieldSelectsTheKeyspaceOfARequest() {
    ask("{'Set':{'key':'a','value':'1','keyspace':'other'}}", "{'Set':{'key':'a','value':'2'}}");
    assertThat(ask("{'Get':{'keyspace':'other','key':'a'}}", "{'Get':{'key':'a'}}"))
        .isEqualTo("{'Ok':'1'} {'Ok':'2'}");
    assertThat(ask("{'Scan':{'keyspace':'other'}}")).isEqualTo("{'Ok':[['a','1']]}");
    assertThat(ask("{'Remove':{'keyspace':'third','key':'a'}}"))
        .isEqualTo("{'Err':'Key not found'}");
  }

  @Test
  void unicodeEscapedAndEmptyStringsRoundTrip() {
    assertThat(ask("{'Set':{'key':'ключ','value':'a\\n\\u00e9\\ud83d\\ude00 \\u0000'}}"))
        .isEqualTo("{'Ok':null}");
    assertThat(ask("{'Get':{'key':'ключ'}}")).isEqualTo("{'Ok':'a\\né😀 \\u0000'}");
    assertThat(ask("{'Set':{'key':'a','value':''}}", "{'Get':{'key':'a'}}"))
        .isEqualTo("{'Ok':null} {'Ok':''}");
  }

  @Test
  void binaryKeysAndValuesAreEncodedAsBase64() {
    Bytes binary = Bytes.copyOf(new byte[] {(byte) 0xFF, 0, 1});
    node.execute(new Request.Put("default", binary, binary, PutOptions.ALWAYS));
    assertThat(ask("{'Get':{'key':{'base64':'/wAB'}}}")).isEqualTo("{'Ok':{'base64':'/wAB'}}");
    assertThat(ask("{'Scan':{}}")).isEqualTo("{'Ok':[[{'base64':'/wAB'},{'base64':'/wAB'}]]}");
    assertThat(ask("{'Set':{'key':'a','value':{'base64':'QWxpY2U='}}}", "{'Get':{'key':'a'}}"))
        .isEqualTo("{'Ok':null} {'Ok':'Alice'}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{'Set':{'key':'a','value':'\\ud800'}} | unpaired surrogate",
        "{'Set':{'key':'a','value':{'base64':'*'}}} | is not valid base64",
        "{'Set':{'key':'a','value':{'base64':1}}} | must be a string or",
        "{'Set':{'key':'a','value':{'base64':'','x':1}}} | must be a string or",
        "{'Set':{'key':'a','value':{}}} | must be a string or",
        "{'Set':{'key':'a','value':1}} | must be a string or",
        "{'Set':{'key':'a','value':null}} | must be a string or",
        "{'Set':{'key':'a'}} | missing field",
        "{'Set':{'value':'a'}} | missing field",
        "{'Set':{'key':'a','value':'b','ttl':0}} | must be a positive number",
        "{'Set':{'key':'a','value':'b','ttl':'5'}} | must be a positive number",
        "{'Set':{'key':'a','value':'b','ttl':'-5m'}} | must be a positive number",
        "{'Set':{'key':'a','value':'b','ttl':1.5}} | must be a positive number",
        "{'Set':{'key':'a','value':'b','until':1}} | the valid fields are",
        "{'Incr':{'key':'a','by':'1'}} | must be a 64-bit integer",
        "{'Incr':{'key':'a','by':99999999999999999999}} | must be a 64-bit integer",
        "{'Get':'a'} | must be an object",
        "{'Get':{'key':'a','keyspace':1}} | must be a string",
        "{'Scan':{'limit':-1}} | must be an integer >= 0",
        "{'Scan':{'limit':1.5}} | must be an integer >= 0",
        "{'Scan':{'limit':'1'}} | must be an integer >= 0",
        "{'Scan':{'limit':99999999999999999999}} | must be an integer >= 0",
        "{'Get':{'key':'a'},'Get':{'key':'b'}} | only one request",
        "{'Get':{'key':'a','key':'b'}} | duplicate field",
        "{} | the request is empty",
        "[] | must be a JSON object",
        "1 | must be a JSON object",
        "'text' | must be a JSON object",
        "null | must be a JSON object"
      })
  void invalidRequestGetsAnErrorAndTheConnectionStaysOpen(String line, String error) {
    assertThat(ask(line)).startsWith("{'Err':").contains(error).endsWith("}");
    assertThat(node.requests()).isEmpty();
    assertThat(ask("{'Get':{'key':'a'}}")).isEqualTo("{'Ok':null}");
  }

  /** An overlong encoding of "/", an unpaired surrogate, and a byte that UTF-8 never uses. */
  @ParameterizedTest
  @ValueSource(strings = {"\u00c0\u00af", "\u00ed\u00a0\u0080", "\u00ff"})
  void setWithAnInvalidUtf8KeyIsRejectedBeforeReachingTheStore(String bytes) {
    assertThat(client.ask("{\"Set\":{\"key\":\"" + bytes + "\",\"value\":\"1\"}}\n"))
        .startsWith("{\"Err\":\"invalid JSON: the line is not valid UTF-8");
    assertThat(client.isOpen()).isFalse();
    assertThat(node.requests()).isEmpty();
  }

  @Test
  void jsonErrorForAnUnknownRequestOrFieldListsTheValidNames() {
    assertThat(ask("{'Put':{}}"))
        .isEqualTo(
            "{'Err':'unknown request \\'Put\\' (expected: Set, Get, Remove, Scan, Incr, Append,"
                + " Expire, Expiry, Login)'}");
    assertThat(ask("{'Get':{'k':1}}"))
        .isEqualTo("{'Err':'unknown field \\'k\\' in Get; the valid fields are [key, keyspace]'}");
    assertThat(ask("{'Set':{'key':'a'}}")).isEqualTo("{'Err':'missing field \\'value\\' in Set'}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'Get'",
        "hello",
        "{'Get':{'key':'a'}} x",
        "{'Get':{'key':tru}}",
        "[[[[[[[[[[[[[[[[[[[["
      })
  void invalidJsonGetsAnErrorAndClosesTheConnection(String line) {
    assertThat(ask(line)).startsWith("{'Err':'invalid JSON: ").endsWith("}");
    assertThat(client.isOpen()).isFalse();
  }

  @Test
  void getWithAnInvalidUtf8KeyClosesTheConnection() {
    client.send("{\"Get\":{\"key\":\"\u00ff\"}}\n");
    assertThat(client.receive()).startsWith("{\"Err\":\"invalid JSON: ");
    assertThat(client.isOpen()).isFalse();
  }

  @Test
  void oversizedLineIsRejectedBeforeItsLineFeedArrives() {
    try (EmbeddedClient small = new EmbeddedClient(protocol, node, 20)) {
      assertThat(small.ask("{\"Get\":{\"key\":")).isEmpty();
      assertThat(small.ask("\"aaaaaaaaaaaaa"))
          .isEqualTo("{\"Err\":\"the request line exceeds the limit of 20 bytes\"}\n");
      assertThat(small.isOpen()).isFalse();
    }
  }

  @Test
  void jsonRequestWithoutALineFeedIsAnsweredWhenTheClientClosesItsOutput() {
    client.send("{\"Set\":{\"key\":\"a\",\"value\":\"1\"}}");
    assertThat(client.receive()).isEmpty();
    client.halfClose();
    assertThat(client.receive()).isEqualTo("{\"Ok\":null}\n");
    assertThat(client.isOpen()).isFalse();
  }

  @Test
  void blankLinesAreSkippedAndTheLastLineNeedsNoLineFeed() {
    client.send("{\"Get\":{\"key\":\"a\"}}\r\n \n\n{\"Get\":{\"key\":\"b\"}}").halfClose();
    assertThat(client.receive()).isEqualTo("{\"Ok\":null}\n".repeat(2));
    assertThat(client.isOpen()).isFalse();
  }

  @Test
  void inputSplitAtAnyByteGetsTheSameResponses() {
    String stream = "{\"Set\":{\"key\":\"a\",\"value\":\"1\"}}\n{\"Get\":{\"key\":\"a\"}}\n";
    for (int cut = 0; cut <= stream.length(); cut++) {
      client.send(stream.substring(0, cut)).send(stream.substring(cut));
      assertThat(client.receive()).isEqualTo("{\"Ok\":null}\n{\"Ok\":\"1\"}\n");
    }
  }

  @Test
  void pipelinedRequestsAreAnsweredInOrder() {
    ManualExecutor executor = new ManualExecutor();
    try (EmbeddedClient slow = new EmbeddedClient(protocol, new StoreHandler(executor))) {
      slow.send(
          """
          {"Set":{"key":"a","value":"1"}}
          {"Get":{"key":"a"}}
          {}
          {"Remove":{"key":"a"}}
          {"Get":{"key":"a"}}
          """);
      while (executor.queued() > 0) {
        executor.runOne();
        slow.channel().runPendingTasks();
      }
      assertThat(slow.receive())
          .matches(
              "\\{\"Ok\":null}\n\\{\"Ok\":\"1\"}\n\\{\"Err\":.*}\n\\{\"Ok\":null}\n\\{\"Ok\":null}\n");
    }
  }

  @Test
  void largeScanIsReadFromTheStoreInPages() {
    Bytes value = Bytes.utf8("x".repeat(100_000));
    for (int i = 10; i < 30; i++) {
      node.execute(new Request.Put("default", Bytes.utf8("k" + i), value, PutOptions.ALWAYS));
    }
    String expected =
        IntStream.range(10, 30)
            .mapToObj(i -> "['k" + i + "','" + "x".repeat(100_000) + "']")
            .collect(Collectors.joining(",", "{'Ok':[", "]}"));
    assertThat(ask("{'Scan':{'prefix':'k'}}")).isEqualTo(expected);
    assertThat(node.requests()).hasSizeGreaterThan(5);
    assertThat(ask("{'Scan':{'prefix':'k','limit':7}}"))
        .hasSize("{'Ok':[]}".length() + 7 * 100_010 + 6);
    assertThat(ask("{'Scan':{'limit':0}}")).isEqualTo("{'Ok':[]}");
    assertThat(ask("{'Scan':{'prefix':'z'}}")).isEqualTo("{'Ok':[]}");
  }

  @Test
  void scanThatFailsMidwayReturnsPartialResultsAndTheError() {
    Bytes value = Bytes.utf8("x".repeat(300_000));
    for (String key : new String[] {"a", "b", "xfail:OVERLOADED"}) {
      node.execute(new Request.Put("default", Bytes.utf8(key), value, PutOptions.ALWAYS));
    }
    assertThat(ask("{'Scan':{}}"))
        .startsWith("{'Ok':[['a','xxx")
        .endsWith("xxx']],'Err':'OVERLOADED: injected failure'}");
    assertThat(ask("{'Scan':{'prefix':'x'}}")).isEqualTo("{'Err':'OVERLOADED: injected failure'}");
  }

  @ParameterizedTest
  @CsvSource({"OVERLOADED", "DEADLINE_EXCEEDED", "INTERNAL"})
  void storeFailuresAreReportedWithTheirErrorCode(String code) {
    String error = "{'Err':'" + code + ": injected failure'}";
    assertThat(ask("{'Get':{'key':'fail:" + code + "'}}")).isEqualTo(error);
    assertThat(ask("{'Remove':{'key':'fail:" + code + "'}}")).isEqualTo(error);
    assertThat(ask("{'Set':{'key':'doubt:" + code + "','value':''}}"))
        .isEqualTo("{'Err':'" + code + ": injected failure (in doubt)'}");
  }

  @Test
  void jsonProtocolIsDetectedByAnOpeningBraceAndSendsRejectionsAsJson() {
    assertThat(protocol.recognise(Unpooled.wrappedBuffer(new byte[] {'{'}))).isEqualTo(Match.YES);
    assertThat(protocol.recognise(Unpooled.wrappedBuffer(new byte[] {'*'}))).isEqualTo(Match.NO);
    ByteBuf refusal =
        protocol.refusal(
            UnpooledByteBufAllocator.DEFAULT,
            KvException.notApplied(ErrorCode.OVERLOADED, "too many"));
    assertThat(refusal.toString(StandardCharsets.UTF_8))
        .isEqualTo("{\"Err\":\"OVERLOADED: too many\"}\n");
    refusal.release();
  }
}
