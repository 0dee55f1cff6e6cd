package dev.quoin.kv.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.type.WritableTypeId;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;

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

  private static final class Writer extends JsonSerializer<Object> {
    @Override
    public void serialize(Object value, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      provider
          .findValueSerializer(Object[].class, null)
          .serialize(((Optional<?>) value).stream().toArray(), out, provider);
    }

    @Override
    public void serializeWithType(
        Object value, JsonGenerator out, SerializerProvider provider, TypeSerializer types)
        throws IOException {
      WritableTypeId id = types.writeTypePrefix(out, types.typeId(value, JsonToken.VALUE_STRING));
      serialize(value, out, provider);
      types.writeTypeSuffix(out, id);
    }
  }

  private static final class Reader extends JsonDeserializer<Optional<?>> {
    @Override
    public Optional<?> deserialize(JsonParser in, DeserializationContext context)
        throws IOException {
      Object elements =
          context
              .findContextualValueDeserializer(context.constructType(Object[].class), null)
              .deserialize(in, context);
      return Stream.of((Object[]) elements).findFirst();
    }
  }
}
