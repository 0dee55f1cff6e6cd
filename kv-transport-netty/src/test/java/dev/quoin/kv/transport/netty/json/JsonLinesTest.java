package dev.quoin.kv.transport.netty.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.netty.server.Match;
import dev.quoin.kv.netty.text.TextConnection;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.transport.netty.text.Conversation;
import dev.quoin.kv.transport.netty.text.LaterExecutor;
import dev.quoin.kv.transport.netty.text.MemoryHandler;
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

/** What each request is answered. */
final class JsonLinesTest {
  private final MemoryHandler node = new MemoryHandler();
  private final JsonProtocol protocol = new JsonProtocol(TextConnection.REQUEST_TIMEOUT);
  private final Conversation client = new Conversation(protocol, node);

  @AfterEach
  void close() {
    assertThat(client.escaped()).isNull();
    client.close();
  }

  private String ask(String... lines) {
    for (String line : lines) {
      client.say((line.replace('\'', '"') + "\n").getBytes(StandardCharsets.UTF_8));
    }
    String heard = client.hear();
    return new String(heard.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8)
        .replace('"', '\'')
        .replace('\n', ' ')
        .strip();
  }

  @Test
  void theFourRequests() {
    assertThat(ask("{'Set':{'key':'user:1','value':'Alice'}}")).isEqualTo("{'Ok':null}");
    assertThat(ask("{'Get':{'key':'user:1'}}")).isEqualTo("{'Ok':'Alice'}");
    assertThat(ask("{'Scan':{'prefix':'user:'}}")).isEqualTo("{'Ok':[['user:1','Alice']]}");
    assertThat(ask("{'Remove':{'key':'user:1'}}")).isEqualTo("{'Ok':null}");
    assertThat(ask("{'Remove':{'key':'user:1'}}")).isEqualTo("{'Err':'Key not found'}");
    assertThat(ask("{'Get':{'key':'user:1'}}")).isEqualTo("{'Ok':null}");
    assertThat(ask("{'Scan':{}}")).isEqualTo("{'Ok':[]}");
  }

  @Test
  void entriesExpireAndAreChangedInPlace() {
    assertThat(ask("{'Incr':{'key':'n'}}", "{'Incr':{'key':'n','by':-5}}", "{'Get':{'key':'n'}}"))
        .isEqualTo("{'Ok':1} {'Ok':-4} {'Ok':'-4'}");
    assertThat(ask("{'Append':{'key':'n','value':'x'}}", "{'Incr':{'key':'n'}}"))
        .isEqualTo("{'Ok':3} {'Err':'CONDITION_FAILED: value: no number'}");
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
  void aTimeToLiveHasAUnit(String ttl, long millis) {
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
  void theKeyspaceMayBeNamed() {
    ask("{'Set':{'key':'a','value':'1','keyspace':'other'}}", "{'Set':{'key':'a','value':'2'}}");
    assertThat(ask("{'Get':{'keyspace':'other','key':'a'}}", "{'Get':{'key':'a'}}"))
        .isEqualTo("{'Ok':'1'} {'Ok':'2'}");
    assertThat(ask("{'Scan':{'keyspace':'other'}}")).isEqualTo("{'Ok':[['a','1']]}");
    assertThat(ask("{'Remove':{'keyspace':'third','key':'a'}}"))
        .isEqualTo("{'Err':'Key not found'}");
  }

  @Test
  void textIsKeptAsItIs() {
    assertThat(ask("{'Set':{'key':'ключ','value':'a\\n\\u00e9\\ud83d\\ude00 \\u0000'}}"))
        .isEqualTo("{'Ok':null}");
    assertThat(ask("{'Get':{'key':'ключ'}}")).isEqualTo("{'Ok':'a\\né😀 \\u0000'}");
    assertThat(ask("{'Set':{'key':'a','value':''}}", "{'Get':{'key':'a'}}"))
        .isEqualTo("{'Ok':null} {'Ok':''}");
  }

  @Test
  void bytesThatAreNoTextAreBase64() {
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
  void whatIsNoRequestIsToldAndTheConnectionGoesOn(String line, String error) {
    assertThat(ask(line)).startsWith("{'Err':").contains(error).endsWith("}");
    assertThat(node.requests()).isEmpty();
    assertThat(ask("{'Get':{'key':'a'}}")).isEqualTo("{'Ok':null}");
  }

  /** C0 AF, ED A0 80 and a lone FF: a longer form of "/", half of a pair, and nothing at all. */
  @ParameterizedTest
  @ValueSource(strings = {"\u00c0\u00af", "\u00ed\u00a0\u0080", "\u00ff"})
  void bytesThatAreNoUtf8AreNoKey(String bytes) {
    assertThat(client.ask("{\"Set\":{\"key\":\"" + bytes + "\",\"value\":\"1\"}}\n"))
        .startsWith("{\"Err\":\"invalid JSON: the line is not valid UTF-8");
    assertThat(client.isOpen()).isFalse();
    assertThat(node.requests()).isEmpty();
  }

  @Test
  void errorsSayWhatWasExpected() {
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
  void whatIsNotJsonIsToldAndEndsTheConnection(String line) {
    assertThat(ask(line)).startsWith("{'Err':'invalid JSON: ").endsWith("}");
    assertThat(client.isOpen()).isFalse();
  }

  @Test
  void bytesThatAreNotUtf8AreNotJson() {
    client.say("{\"Get\":{\"key\":\"\u00ff\"}}\n");
    assertThat(client.hear()).startsWith("{\"Err\":\"invalid JSON: ");
    assertThat(client.isOpen()).isFalse();
  }

  @Test
  void aLineThatIsTooLongIsToldBeforeItEnds() {
    try (Conversation small = new Conversation(protocol, node, 20)) {
      assertThat(small.ask("{\"Get\":{\"key\":")).isEmpty();
      assertThat(small.ask("\"aaaaaaaaaaaaa"))
          .isEqualTo("{\"Err\":\"the request line exceeds the limit of 20 bytes\"}\n");
      assertThat(small.isOpen()).isFalse();
    }
  }

  @Test
  void oneRequestMayEndWithTheConnection() {
    client.say("{\"Set\":{\"key\":\"a\",\"value\":\"1\"}}");
    assertThat(client.hear()).isEmpty();
    client.end();
    assertThat(client.hear()).isEqualTo("{\"Ok\":null}\n");
    assertThat(client.isOpen()).isFalse();
  }

  @Test
  void theLastLineNeedsNoLineFeed() {
    client.say("{\"Get\":{\"key\":\"a\"}}\r\n \n\n{\"Get\":{\"key\":\"b\"}}").end();
    assertThat(client.hear()).isEqualTo("{\"Ok\":null}\n".repeat(2));
    assertThat(client.isOpen()).isFalse();
  }

  @Test
  void aStreamMayBeCutAnywhere() {
    String stream = "{\"Set\":{\"key\":\"a\",\"value\":\"1\"}}\n{\"Get\":{\"key\":\"a\"}}\n";
    for (int cut = 0; cut <= stream.length(); cut++) {
      client.say(stream.substring(0, cut)).say(stream.substring(cut));
      assertThat(client.hear()).isEqualTo("{\"Ok\":null}\n{\"Ok\":\"1\"}\n");
    }
  }

  @Test
  void answersComeInOrder() {
    LaterExecutor later = new LaterExecutor();
    try (Conversation slow = new Conversation(protocol, new MemoryHandler(later))) {
      slow.say(
          """
          {"Set":{"key":"a","value":"1"}}
          {"Get":{"key":"a"}}
          {}
          {"Remove":{"key":"a"}}
          {"Get":{"key":"a"}}
          """);
      while (later.waiting() > 0) {
        later.runOne();
        slow.channel().runPendingTasks();
      }
      assertThat(slow.hear())
          .matches(
              "\\{\"Ok\":null}\n\\{\"Ok\":\"1\"}\n\\{\"Err\":.*}\n\\{\"Ok\":null}\n\\{\"Ok\":null}\n");
    }
  }

  @Test
  void aScanIsReadPageByPage() {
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
  void aScanThatFailsOnItsWaySaysSo() {
    Bytes value = Bytes.utf8("x".repeat(300_000));
    for (String key : new String[] {"a", "b", "xfail:OVERLOADED"}) {
      node.execute(new Request.Put("default", Bytes.utf8(key), value, PutOptions.ALWAYS));
    }
    assertThat(ask("{'Scan':{}}"))
        .startsWith("{'Ok':[['a','xxx")
        .endsWith("xxx']],'Err':'OVERLOADED: as was asked for'}");
    assertThat(ask("{'Scan':{'prefix':'x'}}")).isEqualTo("{'Err':'OVERLOADED: as was asked for'}");
  }

  @ParameterizedTest
  @CsvSource({"OVERLOADED", "DEADLINE_EXCEEDED", "INTERNAL"})
  void failuresAreErrors(String code) {
    String error = "{'Err':'" + code + ": as was asked for'}";
    assertThat(ask("{'Get':{'key':'fail:" + code + "'}}")).isEqualTo(error);
    assertThat(ask("{'Remove':{'key':'fail:" + code + "'}}")).isEqualTo(error);
    assertThat(ask("{'Set':{'key':'doubt:" + code + "','value':''}}"))
        .isEqualTo("{'Err':'" + code + ": who knows (in doubt)'}");
  }

  @Test
  void isKnownByItsBraceAndRefusesInItsOwnForm() {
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
