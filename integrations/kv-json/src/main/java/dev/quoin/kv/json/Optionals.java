package dev.quoin.kv.json;

import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.type.WritableTypeId;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.impl.UnsupportedTypeDeserializer;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.impl.UnsupportedTypeSerializer;
import tools.jackson.databind.type.TypeFactory;

/**
 * Writes an optional as an array of at most one element. Jackson's own form is the bare element,
 * which is not read as an optional where the type is not declared, as in a cached list.
 */
final class Optionals {
  private Optionals() {}

  static SimpleModule module() {
    return new SimpleModule()
        .addSerializer(Optional.class, new Writer())
        .addDeserializer(Optional.class, new Reader());
  }

  /**
   * Returns a module that cannot write the optionals of primitives. A value that holds one thus
   * gets the plain form, which has {@linkplain PlainValues their format}.
   */
  static SimpleModule withoutPrimitives() {
    SimpleModule module = new SimpleModule();
    refuse(module, OptionalInt.class);
    refuse(module, OptionalLong.class);
    refuse(module, OptionalDouble.class);
    return module;
  }

  /** Jackson's own reader would turn a null into an empty optional. */
  @SuppressWarnings("unchecked") // The reader returns nothing but null.
  private static void refuse(SimpleModule module, Class<?> optional) {
    JavaType type = TypeFactory.unsafeSimpleType(optional);
    String reason = optional.getName() + " is stored only in the plain form";
    module.addSerializer(optional, new UnsupportedTypeSerializer(type, reason));
    module.addDeserializer((Class<Object>) optional, new UnsupportedTypeDeserializer(type, reason));
  }

  private static final class Writer extends ValueSerializer<Object> {
    @Override
    public void serialize(Object value, JsonGenerator out, SerializationContext context) {
      context
          .findContentValueSerializer(Object[].class, null)
          .serialize(((Optional<?>) value).stream().toArray(), out, context);
    }

    @Override
    public void serializeWithType(
        Object value, JsonGenerator out, SerializationContext context, TypeSerializer types) {
      WritableTypeId id =
          types.writeTypePrefix(out, context, types.typeId(value, JsonToken.VALUE_STRING));
      serialize(value, out, context);
      types.writeTypeSuffix(out, context, id);
    }
  }

  private static final class Reader extends ValueDeserializer<Optional<?>> {
    @Override
    public Optional<?> deserialize(JsonParser in, DeserializationContext context) {
      Object elements =
          context
              .findContextualValueDeserializer(context.constructType(Object[].class), null)
              .deserialize(in, context);
      return Stream.of((Object[]) elements).findFirst();
    }
  }
}
