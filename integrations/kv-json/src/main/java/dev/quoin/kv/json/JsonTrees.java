package dev.quoin.kv.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.POJONode;
import com.fasterxml.jackson.databind.util.RawValue;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Iterator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads, compares and writes trees whose numbers keep their digits, whatever a mapper's settings.
 */
final class JsonTrees {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final ObjectMapper PLAIN = new ObjectMapper();

  private JsonTrees() {}

  static JsonNode read(JsonFactory factory, Bytes json) throws IOException {
    try (JsonParser parser =
        factory.createParser(UnsafeBytes.array(json), UnsafeBytes.offset(json), json.length())) {
      parser.nextToken();
      return value(parser);
    }
  }

  private static JsonNode value(JsonParser parser) throws IOException {
    return switch (parser.currentToken()) {
      case START_OBJECT -> object(parser);
      case START_ARRAY -> array(parser);
      case VALUE_STRING -> NODES.textNode(parser.getText());
      case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(parser.getBooleanValue());
      case VALUE_NULL -> NODES.nullNode();
      default -> NODES.rawValueNode(new RawValue(parser.getText()));
    };
  }

  private static ObjectNode object(JsonParser parser) throws IOException {
    ObjectNode object = NODES.objectNode();
    for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
      parser.nextToken();
      object.set(name, value(parser));
    }
    return object;
  }

  private static ArrayNode array(JsonParser parser) throws IOException {
    ArrayNode array = NODES.arrayNode();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      array.add(value(parser));
    }
    return array;
  }

  /** Returns whether a value is one that a missing property is commonly read as. */
  static boolean isEmpty(JsonNode node) {
    BigDecimal number = number(node);
    return number != null
        ? number.signum() == 0
        : node.isNull()
            || node.equals(BooleanNode.FALSE)
            || (node.isContainerNode() && node.isEmpty());
  }

  /**
   * Returns whether {@code stored} holds all that {@code fresh} does. It may have more properties
   * and digits, and the elements of a set may be in another order.
   */
  static boolean includes(JsonNode stored, JsonNode fresh) {
    if (fresh.isObject() && stored.isObject()) {
      for (Iterator<String> names = fresh.fieldNames(); names.hasNext(); ) {
        String name = names.next();
        if (!(stored.has(name)
            ? includes(stored.get(name), fresh.get(name))
            : isEmpty(fresh.get(name)))) {
          return false;
        }
      }
      return true;
    } else if (fresh.isArray() && stored.isArray()) {
      return fresh.size() == stored.size()
          && IntStream.range(0, fresh.size()).allMatch(i -> hasElement(stored, i, fresh.get(i)));
    }
    BigDecimal exact = number(stored);
    BigDecimal read = number(fresh);
    if (exact == null || read == null) {
      return fresh.equals(stored);
    }
    // An integer type cuts off the fraction, and a floating-point type rounds.
    return read.scale() == 0
        ? exact.setScale(0, RoundingMode.DOWN).compareTo(read) == 0
        : exact.doubleValue() == read.doubleValue() || exact.floatValue() == read.floatValue();
  }

  /** Searches from the index at which a list would have the element. */
  private static boolean hasElement(JsonNode stored, int from, JsonNode element) {
    return IntStream.range(from, from + stored.size())
        .anyMatch(i -> includes(stored.get(i % stored.size()), element));
  }

  private static @Nullable BigDecimal number(JsonNode node) {
    if (!(node instanceof POJONode pojo && pojo.getPojo() instanceof RawValue raw)) {
      return null;
    }
    try {
      return new BigDecimal(raw.rawValue().toString());
    } catch (NumberFormatException notFinite) {
      return null;
    }
  }

  static Bytes write(JsonNode tree) throws IOException {
    return UnsafeBytes.wrap(PLAIN.writeValueAsBytes(tree));
  }
}
