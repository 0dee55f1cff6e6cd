package dev.quoin.kv.http;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import dev.quoin.kv.Batch;
import dev.quoin.kv.netty.json.JsonFields;
import dev.quoin.kv.netty.json.JsonRefusal;
import dev.quoin.kv.netty.json.JsonText;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Several writes, all or nothing. */
final class BatchCall {
  private static final String FORM =
      "{\"writes\":[{\"put\":{\"key\":…,\"value\":…}},{\"delete\":{\"key\":…}}]}";

  private BatchCall() {}

  static Next post(HttpCall call) {
    Batch batch = read(call.json());
    if (batch.writes().isEmpty()) {
      return Answer.of(HttpResponseStatus.NO_CONTENT);
    }
    return Next.ask(
        new Request.Batch(call.keyspace(), batch),
        Response.Written.class,
        written -> Answer.of(HttpResponseStatus.NO_CONTENT));
  }

  private static Batch read(byte[] body) {
    // The parser takes longer forms of a character for the character: two requests, one key.
    if (!ByteBufUtil.isText(Unpooled.wrappedBuffer(body), StandardCharsets.UTF_8)) {
      throw Refusal.badRequest("body: bytes that are no UTF-8 (expected: {\"base64\":…} for them)");
    }
    try (JsonParser json = JsonText.parser(body)) {
      return read(json);
    } catch (JsonProcessingException e) {
      throw Refusal.badRequest("body: not JSON: " + e.getOriginalMessage());
    } catch (JsonRefusal | IOException e) {
      throw Refusal.badRequest("body: " + e.getMessage());
    }
  }

  private static Batch read(JsonParser json) throws IOException, JsonRefusal {
    expect(json.nextToken() == JsonToken.START_OBJECT);
    expect("writes".equals(json.nextFieldName()));
    expect(json.nextToken() == JsonToken.START_ARRAY);
    Batch.Builder batch = Batch.builder();
    while (json.nextToken() != JsonToken.END_ARRAY) {
      expect(json.currentToken() == JsonToken.START_OBJECT);
      String verb = json.nextFieldName();
      json.nextToken();
      if ("put".equals(verb)) {
        JsonFields fields = JsonFields.read(json, verb, List.of("key", "value"));
        batch.put(fields.bytes("key"), fields.bytes("value"));
      } else {
        expect("delete".equals(verb));
        batch.delete(JsonFields.read(json, "delete", List.of("key")).bytes("key"));
      }
      expect(json.nextToken() == JsonToken.END_OBJECT);
    }
    expect(json.nextToken() == JsonToken.END_OBJECT && json.nextToken() == null);
    return batch.build();
  }

  private static void expect(boolean holds) throws JsonRefusal {
    if (!holds) {
      throw new JsonRefusal("something else (expected: " + FORM + ")");
    }
  }
}
