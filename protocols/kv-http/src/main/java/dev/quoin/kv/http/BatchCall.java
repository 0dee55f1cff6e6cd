package dev.quoin.kv.http;

import dev.quoin.kv.Batch;
import dev.quoin.kv.internal.wire.DecodedKeys;
import dev.quoin.kv.internal.wire.RequestKeys;
import dev.quoin.kv.listener.json.InvalidRequestException;
import dev.quoin.kv.listener.json.JsonFields;
import dev.quoin.kv.listener.json.JsonInput;
import dev.quoin.kv.listener.json.JsonText;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonToken;

/** The endpoint that applies several writes atomically. */
final class BatchCall {
  private static final String FORM =
      "{\"writes\":[{\"put\":{\"key\":…,\"value\":…}},{\"delete\":{\"key\":…}}]}";

  private BatchCall() {}

  static NextAction post(HttpCall call) {
    Batch batch = read(call.json());
    if (batch.writes().isEmpty()) {
      return HttpReply.of(HttpResponseStatus.NO_CONTENT);
    }
    return NextAction.send(
        new Request.Batch(call.keyspace(), batch),
        Response.Written.class,
        written -> HttpReply.of(HttpResponseStatus.NO_CONTENT));
  }

  private static Batch read(byte[] body) {
    if (!JsonText.isUtf8(body)) {
      throw HttpException.badRequest(
          "invalid request body: not valid UTF-8; send binary data as {\"base64\":…}");
    }
    try (JsonInput json = JsonText.parser(body);
        DecodedKeys keys = new DecodedKeys(RequestKeys.MAX_DECODED)) {
      return read(json, keys);
    } catch (JacksonException e) {
      throw HttpException.badRequest(
          "invalid request body: invalid JSON: " + e.getOriginalMessage());
    } catch (InvalidRequestException e) {
      throw HttpException.badRequest("invalid request body: " + e.getMessage());
    }
  }

  private static Batch read(JsonInput json, DecodedKeys keys) throws InvalidRequestException {
    expect(json.nextToken() == JsonToken.START_OBJECT);
    expect("writes".equals(json.nextName()));
    expect(json.nextToken() == JsonToken.START_ARRAY);
    Batch.Builder batch = Batch.builder();
    while (json.nextToken() != JsonToken.END_ARRAY) {
      keys.add(1);
      expect(json.currentToken() == JsonToken.START_OBJECT);
      String operation = json.nextName();
      json.nextToken();
      if ("put".equals(operation)) {
        JsonFields fields =
            JsonFields.read(json, operation, List.of("key", "value", JsonFields.TTL));
        batch.put(fields.bytes("key"), fields.bytes("value"), fields.expiry());
      } else {
        expect("delete".equals(operation));
        batch.delete(JsonFields.read(json, "delete", List.of("key")).bytes("key"));
      }
      expect(json.nextToken() == JsonToken.END_OBJECT);
    }
    expect(json.nextToken() == JsonToken.END_OBJECT && json.nextToken() == null);
    return batch.build();
  }

  private static void expect(boolean condition) throws InvalidRequestException {
    if (!condition) {
      throw new InvalidRequestException("a batch must have the form " + FORM);
    }
  }
}
