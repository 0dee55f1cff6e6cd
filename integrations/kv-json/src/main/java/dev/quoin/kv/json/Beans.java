package dev.quoin.kv.json;

import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.AnnotatedClass;

/** Asks Jackson what it knows about a class. */
final class Beans {
  private Beans() {}

  /** Returns the class and its members with all their annotations, also inherited and mixed in. */
  static AnnotatedClass annotationsOf(MapperConfig<?> config, JavaType type) {
    return config.classIntrospectorInstance().introspectClassAnnotations(type);
  }

  static BeanDescription asRead(DeserializationConfig config, JavaType type) {
    return config
        .classIntrospectorInstance()
        .introspectForDeserialization(type, annotationsOf(config, type));
  }

  static BeanDescription asWritten(SerializationConfig config, JavaType type) {
    return config
        .classIntrospectorInstance()
        .introspectForSerialization(type, annotationsOf(config, type));
  }
}
