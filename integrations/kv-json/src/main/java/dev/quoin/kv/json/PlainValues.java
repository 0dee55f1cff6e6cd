package dev.quoin.kv.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.std.StdScalarDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.StdScalarSerializer;
import java.io.IOException;
import java.sql.Timestamp;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;

/** Writes values that Jackson would reject or shorten, for the plain form of a cached value. */
final class PlainValues extends SimpleModule {
  private static final long serialVersionUID = 1L;

  PlainValues() {
    asText(
        Timestamp.class,
        time -> time.toInstant().toString(),
        text -> Timestamp.from(Instant.parse(text)));
    asText(
        OptionalInt.class,
        number -> number.isEmpty() ? "" : Integer.toString(number.getAsInt()),
        text -> text.isEmpty() ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(text)));
    asText(
        OptionalLong.class,
        number -> number.isEmpty() ? "" : Long.toString(number.getAsLong()),
        text -> text.isEmpty() ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(text)));
    asText(
        OptionalDouble.class,
        number -> number.isEmpty() ? "" : Double.toString(number.getAsDouble()),
        text ->
            text.isEmpty() ? OptionalDouble.empty() : OptionalDouble.of(Double.parseDouble(text)));
  }

  private <T> void asText(Class<T> type, Function<T, String> write, Function<String, T> read) {
    addSerializer(
        type,
        new StdScalarSerializer<T>(type) {
          @Override
          public void serialize(T value, JsonGenerator out, SerializerProvider provider)
              throws IOException {
            out.writeString(write.apply(value));
          }
        });
    addDeserializer(
        type,
        new StdScalarDeserializer<T>(type) {
          @Override
          public T deserialize(JsonParser in, DeserializationContext context) throws IOException {
            try {
              return read.apply(in.getText());
            } catch (IllegalArgumentException | DateTimeException e) {
              throw context.instantiationException(type, e);
            }
          }
        });
  }

  /** Writes a record that is the key of a map as a string that holds its JSON. */
  @Override
  public void setupModule(SetupContext context) {
    ObjectMapper mapper = context.getOwner();
    addKeySerializer(
        Record.class,
        new JsonSerializer<Record>() {
          @Override
          public void serialize(Record key, JsonGenerator out, SerializerProvider provider)
              throws IOException {
            out.writeFieldName(mapper.writerFor(Object.class).writeValueAsString(key));
          }
        });
    KeyDeserializer records =
        new KeyDeserializer() {
          @Override
          public Object deserializeKey(String json, DeserializationContext reading)
              throws IOException {
            return mapper.readValue(json, Object.class);
          }
        };
    context.addKeyDeserializers((type, config, bean) -> type.isRecordType() ? records : null);
    super.setupModule(context);
  }
}
