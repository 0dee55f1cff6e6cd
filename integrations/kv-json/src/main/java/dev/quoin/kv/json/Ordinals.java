package dev.quoin.kv.json;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonFormat.Shape;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.jdk.EnumDeserializer;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.jdk.EnumSerializer;
import tools.jackson.databind.ser.std.StdScalarSerializer;

/**
 * Stores an enum whose {@code JsonFormat} asks for a number as its ordinal. Jackson 3.3 prefers a
 * constant's {@code JsonProperty}, and so could read a stored number as another constant.
 */
final class Ordinals {
  private Ordinals() {}

  static SimpleModule module() {
    return new SimpleModule()
        .setSerializerModifier(
            new ValueSerializerModifier() {
              @Override
              public ValueSerializer<?> modifyEnumSerializer(
                  SerializationConfig config,
                  JavaType type,
                  BeanDescription.Supplier bean,
                  ValueSerializer<?> found) {
                return found instanceof EnumSerializer names
                    ? new Writer(
                        names, bean.getClassInfo(), isNumber(config, bean.getClassInfo(), null))
                    : found;
              }
            })
        .setDeserializerModifier(
            new ValueDeserializerModifier() {
              @Override
              public ValueDeserializer<?> modifyEnumDeserializer(
                  DeserializationConfig config,
                  JavaType type,
                  BeanDescription.Supplier bean,
                  ValueDeserializer<?> found) {
                return found instanceof EnumDeserializer
                        && bean.get().findJsonValueAccessor() == null
                    ? new Reader(found, bean.getClassInfo())
                    : found;
              }
            });
  }

  private static boolean isNumber(
      MapperConfig<?> config, AnnotatedClass type, @Nullable BeanProperty property) {
    JsonFormat.Value format =
        JsonFormat.Value.mergeAll(
            JsonFormat.Value.empty(),
            config.getAnnotationIntrospector().findFormat(config, type),
            property == null ? null : property.findPropertyFormat(config, type.getRawType()));
    return format.getShape().isNumeric() || format.getShape() == Shape.ARRAY;
  }

  private static final class Writer extends StdScalarSerializer<Enum<?>> {
    private final EnumSerializer names;
    private final AnnotatedClass type;
    private final boolean isOrdinal;

    Writer(EnumSerializer names, AnnotatedClass type, boolean isOrdinal) {
      super(type.getRawType(), false);
      this.names = names;
      this.isOrdinal = isOrdinal;
      this.type = type;
    }

    @Override
    public ValueSerializer<?> createContextual(
        SerializationContext context, @Nullable BeanProperty property) {
      return isNumber(context.getConfig(), type, property)
          ? new Writer(names, type, true)
          : names.createContextual(context, property);
    }

    @Override
    @SuppressWarnings("EnumOrdinal") // The application has asked for it.
    public void serialize(Enum<?> constant, JsonGenerator out, SerializationContext context) {
      if (isOrdinal) {
        out.writeNumber(constant.ordinal());
      } else {
        names.serialize(constant, out, context);
      }
    }
  }

  private static final class Reader extends DelegatingDeserializer {
    private final AnnotatedClass type;
    private final List<?> constants;

    Reader(ValueDeserializer<?> names, AnnotatedClass type) {
      super(names);
      this.type = type;
      this.constants = List.of(type.getRawType().getEnumConstants());
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> names) {
      return new Reader(names, type);
    }

    @Override
    public ValueDeserializer<?> createContextual(
        DeserializationContext context, @Nullable BeanProperty property) {
      return isNumber(context.getConfig(), type, property)
          ? super.createContextual(context, property)
          : _delegatee.createContextual(context, property);
    }

    @Override
    public Object deserialize(JsonParser in, DeserializationContext context) {
      int ordinal = in.isExpectedNumberIntToken() ? in.getIntValue() : -1;
      return ordinal >= 0 && ordinal < constants.size()
          ? constants.get(ordinal)
          : super.deserialize(in, context);
    }
  }
}
