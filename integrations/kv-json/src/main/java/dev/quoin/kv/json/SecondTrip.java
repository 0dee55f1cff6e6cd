package dev.quoin.kv.json;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import java.util.Collections;
import java.util.Set;
import java.util.function.UnaryOperator;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Finds a property that changes each time that it is read and written, such as the key of a map
 * that is written with {@code toString} and read with a constructor. A setter that normalizes
 * changes its property only once, and a getter that reads a clock differs between any two reads of
 * the same JSON. Both are accepted.
 *
 * @param trip decodes a value and writes it again
 */
record SecondTrip(ObjectMapper mapper, JavaType type, UnaryOperator<Bytes> trip) {
  private static final int MAX_PATH_LENGTH = 200;

  /**
   * Throws INVALID_ARGUMENT, naming the property, if there is one.
   *
   * @param once the result of one trip of {@code json}
   * @param computed the names of properties that are never read, and thus cannot accumulate
   */
  void check(Bytes json, Bytes once, Set<String> computed) {
    if (differOnlyIn(computed, json, once)) {
      return;
    }
    Bytes twice;
    try {
      twice = trip.apply(once);
    } catch (JacksonException e) {
      throw JsonCodec.lossy(
          json,
          "a value of type %s would be unreadable after an update; make its getters return what its setters or constructor accept: %s"
              .formatted(type.toCanonical(), e.getMessage()));
    }
    if (twice.equals(once)) {
      return;
    }
    JsonNode second = JsonTrees.read(mapper, once);
    Set<String> wrong = JsonTrees.differences(second, JsonTrees.read(mapper, twice));
    if (!wrong.isEmpty()) {
      wrong.retainAll(JsonTrees.differences(JsonTrees.read(mapper, json), second));
    }
    for (int i = 0; i < JsonCodec.CONFIRMATIONS && !wrong.isEmpty(); i++) {
      wrong.removeAll(JsonTrees.differences(second, JsonTrees.read(mapper, trip.apply(json))));
      wrong.retainAll(JsonTrees.differences(second, JsonTrees.read(mapper, trip.apply(once))));
    }
    if (!wrong.isEmpty()) {
      String path = Collections.min(wrong);
      throw JsonCodec.lossy(
          json,
          "the property %s of %s would change each time that it is read back from JSON; keep setters and constructors from changing it again, or, if it is the key of a map, give its class a @JsonValue"
              .formatted(
                  path.isEmpty()
                      ? "/"
                      : path.substring(0, Math.min(path.length(), MAX_PATH_LENGTH)),
                  type.toCanonical()));
    }
  }

  private boolean differOnlyIn(Set<String> names, Bytes json, Bytes other) {
    if (names.isEmpty()) {
      return false;
    }
    try (JsonParser one = parser(json);
        JsonParser two = parser(other)) {
      for (JsonToken token = one.nextToken(); token != null; token = one.nextToken()) {
        if (token != two.nextToken() || !String.valueOf(one.getString()).equals(two.getString())) {
          return false;
        } else if (token == JsonToken.PROPERTY_NAME && names.contains(one.currentName())) {
          skipValue(one);
          skipValue(two);
        }
      }
      return true;
    }
  }

  private static void skipValue(JsonParser parser) {
    parser.nextToken();
    parser.skipChildren();
  }

  private JsonParser parser(Bytes json) {
    return mapper.createParser(UnsafeBytes.array(json), UnsafeBytes.offset(json), json.length());
  }
}
