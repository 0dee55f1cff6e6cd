package dev.quoin.kv.json;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.jdk.AtomicReferenceDeserializer;
import tools.jackson.databind.jsontype.TypeDeserializer;

/** Reads a missing atomic reference as null. Jackson's setting for that covers optionals too. */
final class AtomicReferences extends AtomicReferenceDeserializer {
  AtomicReferences(
      JavaType type, @Nullable TypeDeserializer types, @Nullable ValueDeserializer<?> content) {
    super(type, null, types, content);
  }

  @Override
  public AtomicReferenceDeserializer withResolved(
      TypeDeserializer types, ValueDeserializer<?> content) {
    return new AtomicReferences(_fullType, types, content);
  }

  @Override
  public @Nullable Object getAbsentValue(DeserializationContext context) {
    return null;
  }
}
