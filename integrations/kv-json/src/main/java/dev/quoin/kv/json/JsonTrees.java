package dev.quoin.kv.json;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.POJONode;
import tools.jackson.databind.util.RawValue;

/**
 * Reads, compares and writes trees that lose nothing of their JSON, whatever a mapper's settings.
 * Numbers keep their digits, and a name that an object repeats keeps all its values.
 */
final class JsonTrees {
  /**
   * The values of a repeated name, in their order. Jackson writes a name twice if a class has a
   * field that is named like its {@code @JsonTypeInfo} property, and reads both back.
   */
  private record Repeated(List<JsonNode> values) {}

  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final ObjectMapper PLAIN = StoredFormat.builder().build();

  private JsonTrees() {}

  static JsonNode read(ObjectMapper mapper, Bytes json) {
    try (JsonParser parser =
        mapper.createParser(UnsafeBytes.array(json), UnsafeBytes.offset(json), json.length())) {
      parser.nextToken();
      return value(parser);
    }
  }

  private static JsonNode value(JsonParser parser) {
    return switch (parser.currentToken()) {
      case START_OBJECT -> object(parser);
      case START_ARRAY -> array(parser);
      case VALUE_STRING -> NODES.stringNode(parser.getString());
      case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(parser.getBooleanValue());
      case VALUE_NULL -> NODES.nullNode();
      default -> NODES.rawValueNode(new RawValue(String.valueOf(parser.getString())));
    };
  }

  private static ObjectNode object(JsonParser parser) {
    ObjectNode object = NODES.objectNode();
    for (String name = parser.nextName(); name != null; name = parser.nextName()) {
      parser.nextToken();
      JsonNode value = value(parser);
      JsonNode earlier = object.replace(name, value);
      if (earlier != null) {
        List<JsonNode> values = new ArrayList<>(values(earlier));
        values.add(value);
        object.set(name, NODES.pojoNode(new Repeated(values)));
      }
    }
    return object;
  }

  /** Returns the values that a property's node stands for, which is normally just that node. */
  static List<JsonNode> values(JsonNode property) {
    return property instanceof POJONode pojo && pojo.getPojo() instanceof Repeated repeated
        ? repeated.values
        : List.of(property);
  }

  private static ArrayNode array(JsonParser parser) {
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
        : node.isNull() || node.equals(BooleanNode.FALSE) || (node.isContainer() && node.isEmpty());
  }

  /**
   * Returns whether {@code stored} holds all that {@code fresh} does. It may have more properties,
   * digits and repetitions of a name, and the elements of a set may be in another order.
   */
  static boolean includes(JsonNode stored, JsonNode fresh) {
    if (fresh.isObject() && stored.isObject()) {
      for (String name : fresh.propertyNames()) {
        if (!(stored.has(name)
            ? includes(stored.get(name), fresh.get(name))
            : isEmpty(fresh.get(name)))) {
          return false;
        }
      }
      return true;
    } else if (fresh.isArray() && stored.isArray()) {
      return fresh.size() == stored.size() && new StoredElements(stored).includeAll(fresh);
    }
    List<JsonNode> held = values(stored);
    List<JsonNode> wanted = values(fresh);
    if (held.size() > 1 || wanted.size() > 1) {
      return IntStream.range(0, wanted.size())
          .allMatch(
              i -> i < held.size() ? includes(held.get(i), wanted.get(i)) : isEmpty(wanted.get(i)));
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

  static @Nullable BigDecimal number(JsonNode node) {
    if (!(node instanceof POJONode pojo && pojo.getPojo() instanceof RawValue raw)) {
      return null;
    }
    try {
      return new BigDecimal(raw.rawValue().toString());
    } catch (NumberFormatException notFinite) {
      return null;
    }
  }

  static Bytes write(JsonNode tree) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (JsonGenerator generator = PLAIN.createGenerator(out)) {
      write(tree, generator);
    }
    return UnsafeBytes.wrap(out.toByteArray());
  }

  private static void write(JsonNode node, JsonGenerator generator) {
    if (node.isObject()) {
      generator.writeStartObject();
      for (String name : node.propertyNames()) {
        for (JsonNode value : values(node.get(name))) {
          generator.writeName(name);
          write(value, generator);
        }
      }
      generator.writeEndObject();
    } else if (node.isArray()) {
      generator.writeStartArray();
      for (JsonNode element : node) {
        write(element, generator);
      }
      generator.writeEndArray();
    } else {
      generator.writeTree(node);
    }
  }

  /**
   * Returns the paths of the properties in which two trees differ by more than order. An array
   * counts as one value.
   */
  static Set<String> differences(JsonNode one, JsonNode other) {
    Set<String> paths = new HashSet<>();
    addDifferences("", one, other, paths);
    return paths;
  }

  private static void addDifferences(String path, JsonNode one, JsonNode other, Set<String> paths) {
    if (one.isObject() && other.isObject()) {
      Set<String> names = new HashSet<>(one.propertyNames());
      names.addAll(other.propertyNames());
      names.forEach(
          name -> addDifferences(path + "/" + name, one.path(name), other.path(name), paths));
    } else if (!one.equals(other) && !unorderedValues(one).equals(unorderedValues(other))) {
      paths.add(path);
    }
  }

  private static List<String> unorderedValues(JsonNode property) {
    return values(property).stream().map(JsonTrees::unordered).toList();
  }

  /** Returns a text that is equal for trees that differ only in the order of their parts. */
  private static String unordered(JsonNode node) {
    List<String> parts = new ArrayList<>();
    if (node.isObject()) {
      node.propertyNames().forEach(name -> parts.add(name + unorderedValues(node.get(name))));
    } else if (node.isArray()) {
      node.forEach(element -> parts.add(unordered(element)));
    } else {
      return node.getNodeType() + Objects.toString(number(node), node.asString(""));
    }
    Collections.sort(parts);
    return node.getNodeType() + parts.toString();
  }
}
