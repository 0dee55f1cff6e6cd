package dev.quoin.kv.netty.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import dev.quoin.kv.Entry;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionRequest.Operation;
import dev.quoin.kv.TransactionResult;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A transaction in JSON, and what became of it. Immutable. Each increment is followed by a get of
 * the same entry, as only that tells the sum.
 */
public final class JsonTransaction {
  private final TransactionRequest request;

  private JsonTransaction(TransactionRequest request) {
    this.request = request;
  }

  /**
   * Reads a transaction.
   *
   * @param keyspace the keyspace of what names none
   * @throws JsonRefusal with what is wrong with it
   */
  public static JsonTransaction read(byte[] utf8, String keyspace) throws JsonRefusal {
    // The parser takes longer forms of a character for the character: two requests, one key.
    if (!ByteBufUtil.isText(Unpooled.wrappedBuffer(utf8), StandardCharsets.UTF_8)) {
      throw new JsonRefusal("bytes that are no UTF-8 (expected: {\"base64\":…} for them)");
    }
    try (JsonParser json = JsonText.parser(utf8)) {
      return new JsonTransaction(new JsonTransactionReader(json, keyspace).read());
    } catch (JsonProcessingException e) {
      throw new JsonRefusal("not JSON: " + e.getOriginalMessage());
    } catch (IOException e) {
      throw new JsonRefusal("not JSON: " + e.getMessage());
    }
  }

  /** Returns what is to be carried out. */
  public TransactionRequest request() {
    return request;
  }

  /** Writes the fields that tell what became of it. */
  public void write(JsonGenerator json, TransactionResult result) throws IOException {
    json.writeBooleanField("succeeded", result.succeeded());
    json.writeArrayFieldStart("results");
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

  private static void write(JsonGenerator json, Operation operation, @Nullable Entry found)
      throws IOException {
    if (operation instanceof TransactionRequest.Get) {
      if (found == null) {
        json.writeNull();
      } else {
        JsonText.write(json, found);
      }
      return;
    }
    json.writeStartObject();
    json.writeFieldName("key");
    JsonText.write(json, operation.key());
    if (found != null) {
      json.writeNumberField("number", Long.parseLong(found.value().toUtf8()));
    }
    json.writeEndObject();
  }
}
