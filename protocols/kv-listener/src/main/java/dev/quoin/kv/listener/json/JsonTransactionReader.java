package dev.quoin.kv.listener.json;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionRequest.Operation;
import dev.quoin.kv.Version;
import dev.quoin.kv.internal.wire.DecodedKeys;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.core.JsonToken;

/**
 * Parses {@code {"if":[…],"then":[…],"else":[…]}}, in which every field is optional.
 *
 * @param json a parser positioned before the first token
 * @param keyspace the keyspace for comparisons and operations that do not specify one
 * @param keys counts the comparisons and operations, of which an increment is two
 */
record JsonTransactionReader(JsonInput json, String keyspace, DecodedKeys keys) {
  private static final String FORM =
      "{\"if\":[{\"key\":…,\"version\":…}],\"then\":[{\"put\":{\"key\":…,\"value\":…}}],\"else\":[…]}";

  private static final String KEY = "key";
  private static final String VALUE = "value";

  TransactionRequest read() throws InvalidRequestException {
    expect(json.nextToken() == JsonToken.START_OBJECT, "a transaction must be a JSON object");
    TransactionRequest.Builder request = TransactionRequest.builder();
    Set<String> seen = new HashSet<>();
    while (json.nextToken() == JsonToken.PROPERTY_NAME) {
      String name = json.currentName();
      expect(Set.of("if", "then", "else").contains(name), "unknown field \"" + name + "\"");
      expect(seen.add(name), "duplicate field \"" + name + "\"");
      expect(json.nextToken() == JsonToken.START_ARRAY, "field \"" + name + "\" must be an array");
      while (json.nextToken() != JsonToken.END_ARRAY) {
        if (name.equals("if")) {
          addComparison(request);
          keys.add(1);
        } else {
          Operation[] operations = operation();
          if (name.equals("then")) {
            request.then(operations);
          } else {
            request.otherwise(operations);
          }
          keys.add(operations.length);
        }
      }
    }
    expect(json.nextToken() == null, "unexpected input after the transaction");
    return request.build();
  }

  private void addComparison(TransactionRequest.Builder request) throws InvalidRequestException {
    JsonFields fields = fields("if", JsonFields.VERSION, JsonFields.ABSENT);
    String version = fields.version();
    expect(
        fields.isAbsent() == (version == null),
        "a comparison must have exactly one of \"version\" and \"absent\":true");
    if (version == null) {
      request.ifAbsent(fields.keyspace(keyspace), fields.bytes(KEY));
    } else {
      request.ifVersion(fields.keyspace(keyspace), fields.bytes(KEY), version(version));
    }
  }

  private static Version version(String text) throws InvalidRequestException {
    Version version = JsonText.version(text);
    if (version != null) {
      return version;
    }
    throw new InvalidRequestException(
        "invalid version \"" + text + "\"; use the version returned by a read, such as \"17.0\"");
  }

  private Operation[] operation() throws InvalidRequestException {
    expect(json.currentToken() == JsonToken.START_OBJECT, "an operation must be a JSON object");
    String kind = String.valueOf(json.nextName());
    json.nextToken();
    Operation[] read = operation(kind);
    expect(json.nextToken() == JsonToken.END_OBJECT, "each operation must be a separate object");
    return read;
  }

  private Operation[] operation(String kind) throws InvalidRequestException {
    JsonFields fields =
        switch (kind) {
          case "get", "delete" -> fields(kind);
          case "put" -> fields(kind, VALUE, JsonFields.TTL);
          case "increment" -> fields(kind, JsonFields.DELTA);
          default ->
              throw new InvalidRequestException(
                  "unknown operation \"" + kind + "\" (expected: get, put, delete or increment)");
        };
    String in = fields.keyspace(keyspace);
    Bytes key = fields.bytes(KEY);
    Operation get = Operation.get(in, key);
    return switch (kind) {
      case "get" -> new Operation[] {get};
      case "delete" -> new Operation[] {Operation.delete(in, key)};
      case "increment" -> new Operation[] {Operation.increment(in, key, fields.by()), get};
      default ->
          new Operation[] {
            new TransactionRequest.Put(in, key, fields.bytes(VALUE), fields.expiry())
          };
    };
  }

  private JsonFields fields(String kind, String... more) throws InvalidRequestException {
    List<String> allowed = new ArrayList<>(List.of(JsonFields.KEYSPACE, KEY));
    allowed.addAll(List.of(more));
    return JsonFields.read(json, kind, allowed);
  }

  private static void expect(boolean condition, String problem) throws InvalidRequestException {
    if (!condition) {
      throw new InvalidRequestException(problem + "; the format is " + FORM);
    }
  }
}
