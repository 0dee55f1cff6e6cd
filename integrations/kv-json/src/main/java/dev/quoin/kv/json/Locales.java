package dev.quoin.kv.json;

import java.util.IllformedLocaleException;
import java.util.Locale;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.std.StdScalarDeserializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;

/**
 * Stores a locale as its {@link Locale#toString}, such as {@code zh_TW_#Hant}. Jackson writes a
 * language tag, and would read that script as a variant.
 */
final class Locales {
  private Locales() {}

  static SimpleModule module() {
    return new SimpleModule()
        .addSerializer(Locale.class, ToStringSerializer.instance)
        .addKeySerializer(
            Locale.class,
            new ValueSerializer<Locale>() {
              @Override
              public void serialize(Locale key, JsonGenerator out, SerializationContext context) {
                out.writeName(key.toString());
              }
            })
        .addDeserializer(
            Locale.class,
            new StdScalarDeserializer<Locale>(Locale.class) {
              @Override
              public Locale deserialize(JsonParser in, DeserializationContext context) {
                return parse(context.readValue(in, String.class));
              }
            })
        .addKeyDeserializer(
            Locale.class,
            new KeyDeserializer() {
              @Override
              public Locale deserializeKey(String key, DeserializationContext context) {
                return parse(key);
              }
            });
  }

  private static Locale parse(String text) {
    String[] halves = text.split("_#", 2);
    String[] parts = halves[0].split("[_-]", 3);
    Locale base =
        Locale.of(parts[0], parts.length > 1 ? parts[1] : "", parts.length > 2 ? parts[2] : "");
    // The variant of ja_JP_JP and th_TH_TH implies their extension.
    if (halves.length == 1 || base.hasExtensions()) {
      return base;
    }
    Locale rest = Locale.forLanguageTag("und-" + halves[1].replace('_', '-'));
    try {
      Locale.Builder whole = new Locale.Builder().setLocale(base).setScript(rest.getScript());
      rest.getExtensionKeys().forEach(key -> whole.setExtension(key, rest.getExtension(key)));
      return whole.build();
    } catch (IllformedLocaleException e) {
      return base;
    }
  }
}
