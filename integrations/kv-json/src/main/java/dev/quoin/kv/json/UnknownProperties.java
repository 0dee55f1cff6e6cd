package dev.quoin.kv.json;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonPointer;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.JsonGeneratorDelegate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Carries what Jackson has skipped in a stored value over to the value that replaces it.
 * Thread-safe.
 *
 * <p>Jackson does not report every property that it skips, nor where it was. So this is a three-way
 * merge of the stored JSON, the decoded value as it would be written, and the new value.
 */
final class UnknownProperties {
  /**
   * A value as it is written, with the source of each of its JSON objects, and whether any of those
   * has {@code @JsonIdentityInfo}.
   */
  record Outline(JsonNode tree, Map<JsonPointer, Object> sources, boolean hasIdentities) {
    @Nullable Class<?> classAt(JsonPointer path) {
      Object source = sources.get(path);
      return source == null ? null : source.getClass();
    }

    /** Returns the source of each element of an array, or null for one that is not an object. */
    List<@Nullable Object> elementSources(JsonPointer path) {
      List<@Nullable Object> elements = new ArrayList<>();
      for (int i = 0, size = tree.at(path).size(); i < size; i++) {
        elements.add(sources.get(path.appendIndex(i)));
      }
      return elements;
    }
  }

  private final ObjectMapper mapper;
  private final ObjectWriter writer;
  private final Map<Class<?>, KnownProperties> known = new ConcurrentHashMap<>();

  UnknownProperties(ObjectMapper mapper, ObjectWriter writer) {
    this.mapper = mapper;
    this.writer = writer;
  }

  /** Returns false if the mapper is that of another format, such as CBOR. */
  boolean isJson() {
    return JsonFactory.FORMAT_NAME_JSON.equals(mapper.tokenStreamFactory().getFormatName());
  }

  Outline outline(@Nullable Object value) {
    Map<JsonPointer, Object> sources = new HashMap<>();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (JsonGenerator generator =
        new JsonGeneratorDelegate(writer.createGenerator(out)) {
          @Override
          public JsonGenerator writeStartObject(@Nullable Object source) {
            super.writeStartObject(source);
            return started(source);
          }

          @Override
          public JsonGenerator writeStartObject(@Nullable Object source, int size) {
            super.writeStartObject(source, size);
            return started(source);
          }

          private JsonGenerator started(@Nullable Object source) {
            if (source != null) {
              sources.put(streamWriteContext().getParent().pathAsPointer(), source);
            }
            return this;
          }
        }) {
      writer.writeValue(generator, value);
    }
    return new Outline(
        JsonTrees.read(mapper, UnsafeBytes.wrap(out.toByteArray())),
        sources,
        sources.values().stream().anyMatch(source -> propertiesOf(source.getClass()).hasIdentity));
  }

  /**
   * Returns the JSON of {@code after} with the unknown properties of {@code stored}.
   *
   * @param before the decoded value, or null if that cannot be written
   */
  Bytes merge(Bytes stored, @Nullable Outline before, Outline after) {
    JsonPointer root = JsonPointer.empty();
    return JsonTrees.write(merge(JsonTrees.read(mapper, stored), before, root, after, root));
  }

  /** The two paths differ below an element that has changed its index. */
  private JsonNode merge(
      JsonNode stored,
      @Nullable Outline before,
      JsonPointer oldPath,
      Outline after,
      JsonPointer path) {
    JsonNode fresh = after.tree.at(path);
    JsonNode old = before == null ? null : before.tree.at(oldPath);
    if (!(fresh instanceof ObjectNode object) || !stored.isObject()) {
      // Decoding may have changed a value too, as when a constructor migrates an old one.
      if (fresh.equals(old) && JsonTrees.includes(stored, fresh)) {
        return stored;
      }
      // Object IDs are numbered anew, so one inside a stored element could clash with a new one.
      return fresh instanceof ArrayNode array
              && stored.isArray()
              && before != null
              && !before.hasIdentities
              && !after.hasIdentities
          ? mergeElements(stored, before, oldPath, array, after, path)
          : fresh;
    }
    Class<?> type = after.classAt(path);
    KnownProperties properties = type == null ? null : propertiesOf(type);
    if (before != null
        && properties != null
        && properties.isBean()
        && !Objects.equals(type, before.classAt(oldPath))) {
      return fresh;
    }
    ObjectNode unknown = object.objectNode();
    ObjectNode common = object.objectNode();
    ObjectNode inStoredOrder = object.objectNode();
    for (String storedName : stored.propertyNames()) {
      String name =
          properties == null || object.has(storedName) || (old != null && old.has(storedName))
              ? storedName
              : properties.currentName(storedName);
      if (name == null) {
        unknown.set(storedName, stored.get(storedName));
        inStoredOrder.set(storedName, stored.get(storedName));
      } else if (object.has(name) && (name.equals(storedName) || !stored.has(name))) {
        common.set(
            name,
            merge(
                stored.get(storedName),
                before,
                oldPath.appendProperty(name),
                after,
                path.appendProperty(name)));
        inStoredOrder.set(name, common.get(name));
      }
    }
    if (unknown.isEmpty()) {
      return object.setAll(common);
    }
    ObjectNode lacking = lacking(common, object, old);
    if (after.hasIdentities && lacking.isEmpty()) {
      return inStoredOrder; // a reference must stay after its object
    }
    // An unknown property may be the new name of a known one, which a later release reads as its
    // alias. So the known ones follow, because Jackson takes the later value. A lacking one must
    // not be last, because Jackson rejects a repeated property once it has all the arguments of a
    // constructor.
    return unknown.setAll(lacking).setAll(common);
  }

  /**
   * An element keeps its stored form if it is unchanged, and is merged if it was modified in place.
   */
  private JsonNode mergeElements(
      JsonNode stored,
      Outline before,
      JsonPointer oldPath,
      ArrayNode fresh,
      Outline after,
      JsonPointer path) {
    JsonNode old = before.tree.at(oldPath);
    if (!old.isArray()) {
      return fresh;
    }
    List<@Nullable JsonNode> forms = new StoredElements(stored).formsOf(old);
    int[] origins =
        ElementOrigins.of(old, before.elementSources(oldPath), fresh, after.elementSources(path));
    ArrayNode merged = fresh.arrayNode();
    for (int i = 0; i < origins.length; i++) {
      int origin = origins[i];
      JsonNode form = origin == ElementOrigins.NEW ? null : forms.get(origin);
      if (form == null) {
        merged.add(fresh.get(i));
      } else if (fresh.get(i).equals(old.get(origin))) {
        merged.add(form);
      } else {
        merged.add(merge(form, before, oldPath.appendIndex(origin), after, path.appendIndex(i)));
      }
    }
    return merged;
  }

  /**
   * Returns the properties that the stored object lacked. One is left out while it is empty, so
   * that it does not hide an unknown property whose alias it is.
   */
  private static ObjectNode lacking(ObjectNode common, ObjectNode fresh, @Nullable JsonNode old) {
    ObjectNode lacking = fresh.objectNode();
    for (String name : fresh.propertyNames()) {
      JsonNode value = fresh.get(name);
      boolean staysEmpty = old != null && JsonTrees.isEmpty(value) && value.equals(old.get(name));
      if (!common.has(name) && !staysEmpty) {
        lacking.set(name, value);
      }
    }
    return lacking;
  }

  private KnownProperties propertiesOf(Class<?> type) {
    return known.computeIfAbsent(
        type, first -> new KnownProperties(mapper, mapper.constructType(type)));
  }
}
