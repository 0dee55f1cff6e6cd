package dev.quoin.kv.json;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import java.util.stream.Stream;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.core.util.JsonRecyclerPools;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.ConstructorDetector;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.SerializerFactoryConfig;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.BasicPolymorphicTypeValidator;
import tools.jackson.databind.util.StdDateFormat;

/**
 * The settings that define the stored JSON. Rows outlive a version of Jackson, and a key is found
 * only by its bytes, so these never change. They give the bytes that Jackson 2 gave, and read them
 * as it did, which {@code StoredFormatTest} checks.
 */
final class StoredFormat {
  static final StreamReadConstraints LIMITS =
      StreamReadConstraints.builder()
          .maxNestingDepth(1_000)
          .maxNumberLength(1_000)
          .maxNameLength(50_000)
          .maxStringLength(20_000_000)
          .build();

  private StoredFormat() {}

  static JsonMapper.Builder builder() {
    return JsonMapper.builder(text())
        // Which properties a class has, and their order
        .accessorNaming(new AccessorNames())
        .disable(MapperFeature.FIX_FIELD_NAME_UPPER_CASE_PREFIX)
        .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
        .disable(MapperFeature.ALLOW_VOID_VALUED_PROPERTIES)
        .enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
        .enable(MapperFeature.USE_GETTERS_AS_SETTERS)
        .enable(MapperFeature.DEFAULT_VIEW_INCLUSION)
        .enable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
        .addModule(AlphabeticOrder.module())
        // How an object is created. Only the constructor without parameters runs the initializer of
        // a field that a row lacks.
        .constructorDetector(
            ConstructorDetector.DEFAULT.withAllowImplicitWithDefaultConstructor(false))
        .changeDefaultVisibility(members ->
            members
                .withCreatorVisibility(Visibility.ANY)
                .withScalarConstructorVisibility(Visibility.ANY))
        .annotationIntrospector(new ParameterNames())
        .addModule(new ConstructorCalls())
        .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
        .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
        // A row names a class only where an annotation asks for that, also on a field of type
        // Object.
        .polymorphicTypeValidator(
            BasicPolymorphicTypeValidator.builder().allowIfSubType(Object.class).build())
        .serializerFactory(new RepeatedTypeIds(new SerializerFactoryConfig()))
        .enable(ifPresent("EXTERNAL_TYPE_ID_ALWAYS_VISIBLE"))
        // Scalars
        .disable(EnumFeature.READ_ENUMS_USING_TO_STRING, EnumFeature.WRITE_ENUMS_USING_TO_STRING)
        .disable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS)
        .disable(DateTimeFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
        .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
        .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
        .defaultDateFormat(new StdDateFormat().withZeroOffsetAsZ(false))
        .addModule(new JdkValues())
        .addModule(Locales.module())
        .addModule(Ordinals.module());
  }

  private static JsonFactory text() {
    return JsonFactory.builder()
        .streamReadConstraints(LIMITS)
        .streamWriteConstraints(
            StreamWriteConstraints.builder().maxNestingDepth(LIMITS.getMaxNestingDepth()).build())
        // A record looks up each name in a map, which is quicker with the same string.
        .enable(TokenStreamFactory.Feature.INTERN_PROPERTY_NAMES)
        // Jackson's default pool of buffers is one queue, which every call of every thread updates.
        .recyclerPool(JsonRecyclerPools.threadLocalPool())
        .disable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
        // Since Java 19, the specification of Double.toString fixes its digits. Those of Jackson's
        // own writer differ between its versions.
        .disable(StreamWriteFeature.USE_FAST_DOUBLE_WRITER)
        .build();
  }

  /** Spring Boot selects a Jackson that is older than the feature, and acts as if it were on. */
  private static MapperFeature[] ifPresent(String name) {
    return Stream.of(MapperFeature.values())
        .filter(feature -> feature.name().equals(name))
        .toArray(MapperFeature[]::new);
  }
}
