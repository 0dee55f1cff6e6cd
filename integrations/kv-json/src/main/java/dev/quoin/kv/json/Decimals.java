package dev.quoin.kv.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.io.NumberOutput;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;

/** Writes a float or double that is the key of a map with the digits that it has as a value. */
final class Decimals extends JsonSerializer<Number> {
  static SimpleModule module() {
    return new SimpleModule()
        .addKeySerializer(Float.class, new Decimals())
        .addKeySerializer(Double.class, new Decimals());
  }

  @Override
  public void serialize(Number key, JsonGenerator out, SerializerProvider provider)
      throws IOException {
    out.writeFieldName(
        key instanceof Float single
            ? NumberOutput.toString(single, true)
            : NumberOutput.toString(key.doubleValue(), true));
  }
}
