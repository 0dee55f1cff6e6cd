package dev.quoin.kv.listener.json;

import dev.quoin.kv.Entry;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionRequest.Operation;
import dev.quoin.kv.TransactionResult;
import dev.quoin.kv.internal.wire.DecodedKeys;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;

/**
 * A transaction parsed from JSON, which can also write its result as JSON. Each increment is
 * followed by a hidden get of the same key, which supplies the new value. Immutable.
 */
public final class JsonTransaction {
  private final TransactionRequest request;

  private JsonTransaction(TransactionRequest request) {
    this.request = request;
  }

  /**
   * Parses a transaction.
   *
   * @param keyspace the keyspace for comparisons and operations that do not specify one
   * @param maxKeys the number of comparisons and operations above which parsing fails with {@code
   *     TOO_LARGE}
   * @throws InvalidRequestException if the input is not a valid transaction
   */
  public static JsonTransaction read(byte[] utf8, String keyspace, long maxKeys)
      throws InvalidRequestException {
    if (!JsonText.isUtf8(utf8)) {
      throw new InvalidRequestException(
          "the input is not valid UTF-8; send binary data as {\"base64\":…}");
    }
    try (JsonInput json = JsonText.parser(utf8);
        DecodedKeys keys = new DecodedKeys(maxKeys)) {
      return new JsonTransaction(new JsonTransactionReader(json, keyspace, keys).read());
    } catch (JacksonException e) {
      throw new InvalidRequestException("invalid JSON: " + e.getOriginalMessage());
    }
  }

  public TransactionRequest request() {
    return request;
  }

  /** Writes the JSON fields "succeeded" and "results". */
  public void write(JsonGenerator json, TransactionResult result) {
    json.writeBooleanProperty("succeeded", result.succeeded());
    json.writeArrayPropertyStart("results");
    List<Operation> done = result.succeeded() ? request.operations() : request.alternative();
    for (int i = 0; i < done.size(); i++) {
      Operation operation = done.get(i);
      if (operation instanceof TransactionRequest.Increment) {
        i++;
      }
      write(json, operation, result.entries().get(i).orElse(null));
    }
    json.writeEndArray();
  }

  private static void write(JsonGenerator json, Operation operation, @Nullable Entry found) {
    if (operation instanceof TransactionRequest.Get) {
      if (found == null) {
        json.writeNull();
      } else {
        JsonText.write(json, found);
      }
      return;
    }
    json.writeStartObject();
    json.writeName("key");
    JsonText.write(json, operation.key());
    if (found != null) {
      json.writeNumberProperty("number", Long.parseLong(found.value().toUtf8()));
    }
    json.writeEndObject();
  }
}
