package dev.quoin.kv.json;

import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.MapperBuilder;

/**
 * The copies of a mapper with which a codec works. They write the bytes that it writes.
 *
 * @param whole also reads what the mapper writes and would skip or misread
 * @param skipping skips the read-only properties, as the mapper does
 */
record Mappers(
    ObjectMapper whole,
    ObjectMapper skipping,
    ReadOnlyProperties readOnly,
    UnfilledCollections unfilled) {
  static final Mappers DEFAULT = create(StoredFormat.builder().build());

  /** Kept for each mapper, because a new copy would introspect every class again. */
  private static final Map<ObjectMapper, Mappers> COPIES =
      Collections.synchronizedMap(new WeakHashMap<>());

  static Mappers of(ObjectMapper mapper) {
    return COPIES.computeIfAbsent(mapper, Mappers::create);
  }

  /** For a codec that compares every field with its copy, and has another form to fall back on. */
  static Mappers exact(ObjectMapper mapper) {
    ObjectMapper guarded = guarded(mapper).build();
    return new Mappers(guarded, guarded, new ReadOnlyProperties(false), new UnfilledCollections());
  }

  private static Mappers create(ObjectMapper mapper) {
    var readOnly =
        new ReadOnlyProperties(!mapper.isEnabled(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS));
    UnfilledCollections unfilled = new UnfilledCollections();
    return new Mappers(
        withTimes(mapper)
            .enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
            .addModules(readOnly, unfilled.module())
            .build(),
        withTimes(mapper).build(),
        readOnly,
        unfilled);
  }

  private static MapperBuilder<?, ?> withTimes(ObjectMapper mapper) {
    MapperBuilder<?, ?> builder = guarded(mapper).addModule(new Milliseconds());
    return mapper
            .serializationConfig()
            .isEnabled(DateTimeFeature.WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS)
        ? builder
        : builder.disable(DateTimeFeature.READ_DATE_TIMESTAMPS_AS_NANOSECONDS);
  }

  private static MapperBuilder<?, ?> guarded(ObjectMapper mapper) {
    return mapper.rebuild().addModules(new Jackson2Annotations(), new JavaNames());
  }
}
