package dev.quoin.kv.json;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.sql.Date;
import java.text.DateFormat;
import java.time.Month;
import java.time.Year;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.AbstractTypeResolver;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.Deserializers;
import tools.jackson.databind.deser.jdk.EnumDeserializer;
import tools.jackson.databind.ext.sql.JavaSqlDateSerializer;
import tools.jackson.databind.jsontype.TypeDeserializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.Serializers;
import tools.jackson.databind.ser.jdk.EnumSerializer;
import tools.jackson.databind.type.ReferenceType;
import tools.jackson.databind.util.EnumResolver;

/**
 * Handles the JDK's types for which no setting gives the {@linkplain StoredFormat stored format}. A
 * month is an ordinary enum, a year is a string, an SQL date has no time, and a map or set of enums
 * is not read as an {@code EnumMap}, which loses the order, or an {@code EnumSet}, which has no
 * null.
 */
final class JdkValues extends SimpleModule {
  private static final long serialVersionUID = 1L;

  JdkValues() {
    addSerializer(Date.class, new SqlDates(null, null));
  }

  @Override
  public void setupModule(SetupContext context) {
    super.setupModule(context);
    context
        .configOverride(Year.class)
        .setFormat(JsonFormat.Value.forShape(JsonFormat.Shape.STRING));
    context.addSerializers(
        new Serializers.Base() {
          @Override
          public @Nullable ValueSerializer<?> findEnumSerializer(
              SerializationConfig config,
              JavaType type,
              BeanDescription.Supplier bean,
              JsonFormat.@Nullable Value format) {
            return type.hasRawClass(Month.class)
                ? EnumSerializer.construct(Month.class, config, bean.get(), format)
                : null;
          }
        });
    context.addDeserializers(
        new Deserializers.Base() {
          @Override
          public @Nullable ValueDeserializer<?> findEnumDeserializer(
              JavaType type, DeserializationConfig config, BeanDescription.Supplier bean) {
            return type.hasRawClass(Month.class)
                ? new EnumDeserializer(
                    EnumResolver.constructFor(config, bean.getClassInfo()),
                    config.isEnabled(MapperFeature.ACCEPT_CASE_INSENSITIVE_ENUMS),
                    null,
                    EnumResolver.constructUsingToString(config, bean.getClassInfo()))
                : null;
          }

          @Override
          public @Nullable ValueDeserializer<?> findReferenceDeserializer(
              ReferenceType type,
              DeserializationConfig config,
              BeanDescription.Supplier bean,
              TypeDeserializer types,
              ValueDeserializer<?> content) {
            return type.hasRawClass(AtomicReference.class)
                ? new AtomicReferences(type, types, content)
                : null;
          }

          @Override
          public boolean hasDeserializerFor(DeserializationConfig config, Class<?> type) {
            return type == Month.class;
          }
        });
    context.addAbstractTypeResolver(
        new AbstractTypeResolver() {
          @Override
          public @Nullable JavaType findTypeMapping(DeserializationConfig config, JavaType type) {
            if (type.hasRawClass(Map.class) && type.getKeyType().isEnumType()) {
              return config.getTypeFactory().constructSpecializedType(type, LinkedHashMap.class);
            }
            return type.hasRawClass(Set.class) && type.getContentType().isEnumType()
                ? config.getTypeFactory().constructSpecializedType(type, HashSet.class)
                : null;
          }
        });
  }

  /** Omits the time, unless an annotation or the mapper asks for another form. */
  private static final class SqlDates extends JavaSqlDateSerializer {
    SqlDates(@Nullable Boolean isTimestamp, @Nullable DateFormat format) {
      super(isTimestamp, format);
    }

    @Override
    public SqlDates withFormat(@Nullable Boolean isTimestamp, @Nullable DateFormat format) {
      return new SqlDates(isTimestamp, format);
    }

    @Override
    public void serialize(Date date, JsonGenerator out, SerializationContext context) {
      if (_customFormat == null && !_asTimestamp(context)) {
        out.writeString(date.toString());
      } else {
        super.serialize(date, out, context);
      }
    }
  }
}
