package dev.quoin.kv.json;

import java.io.StringWriter;
import java.sql.Timestamp;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.std.StdScalarDeserializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.StdScalarSerializer;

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
          public void serialize(T value, JsonGenerator out, SerializationContext writing) {
            out.writeString(write.apply(value));
          }
        });
    addDeserializer(
        type,
        new StdScalarDeserializer<T>(type) {
          @Override
          public T deserialize(JsonParser in, DeserializationContext context) {
            try {
              return read.apply(in.getString());
            } catch (IllegalArgumentException | DateTimeException e) {
              throw context.instantiationException(type, e);
            }
          }
        });
  }

  /** Writes a record that is the key of a map as a string that holds its JSON. */
  @Override
  public void setupModule(SetupContext context) {
    addKeySerializer(
        Record.class,
        new ValueSerializer<Record>() {
          @Override
          public void serialize(Record key, JsonGenerator out, SerializationContext writing) {
            StringWriter json = new StringWriter();
            try (JsonGenerator inner = writing.createGenerator(json)) {
              inner.writePOJO(key);
            }
            out.writeName(json.toString());
          }
        });
    KeyDeserializer records =
        new KeyDeserializer() {
          @Override
          public Object deserializeKey(String json, DeserializationContext reading) {
            try (JsonParser in = reading.createParser(json)) {
              return in.readValueAs(Object.class);
            }
          }
        };
    context.addKeyDeserializers((type, config, bean) -> type.isRecordType() ? records : null);
    super.setupModule(context);
  }
}
