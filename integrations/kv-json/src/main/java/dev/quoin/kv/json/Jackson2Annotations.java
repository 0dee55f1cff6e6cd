package dev.quoin.kv.json;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.lang.annotation.Annotation;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.module.SimpleModule;

/**
 * Refuses a class that has an annotation of Jackson 2's databind without Jackson 3's. Jackson 3
 * would ignore it, and so read a renamed property as null, or store a masked one in full.
 *
 * <p>The checks run where Jackson looks for its own annotations. So they reach every class that it
 * reads or writes, and see mix-ins, bundles and all the members of a property together.
 */
final class Jackson2Annotations extends SimpleModule {
  private static final long serialVersionUID = 1L;

  private static final String OLD = "com.fasterxml.jackson.databind.annotation.";
  private static final String NEW = "tools.jackson.databind.annotation.";
  private static final String OLD_NODE = "com.fasterxml.jackson.databind.JsonNode";

  @Override
  public void setupModule(SetupContext context) {
    context.insertAnnotationIntrospector(new Checks());
  }

  private static KvException refusal(String message) {
    return KvException.notApplied(ErrorCode.INVALID_ARGUMENT, message);
  }

  private static void check(MapperConfig<?> config, Annotated element) {
    String name =
        element instanceof AnnotatedMember member ? member.getFullName() : element.getName();
    check(name, element.annotations());
    // What a class inherits does not replace an annotation with which it overrides that.
    if (element instanceof AnnotatedClass type) {
      check(
          name,
          config
              .classIntrospectorInstance()
              .introspectDirectClassAnnotations(config.constructType(type.getRawType()))
              .annotations());
    }
  }

  private static void check(String element, Stream<Annotation> annotations) {
    List<String> names = annotations.map(it -> it.annotationType().getName()).toList();
    for (String name : names) {
      String twin = name.replace(OLD, NEW);
      if (!names.contains(twin)) {
        throw refusal(
            "%s has Jackson 2's @%s, which Jackson 3 would ignore; add @%s beside it, or in a mix-in of JsonCodec.mapperBuilder() if you cannot edit the class"
                .formatted(element, name, twin));
      }
    }
  }

  /** Jackson 3 would write the getters of such a tree instead of its contents. */
  private static void checkIsNoOldTree(JavaType type) {
    for (JavaType each = type; each != null; each = each.getSuperClass()) {
      if (each.getRawClass().getName().equals(OLD_NODE)) {
        throw refusal(
            "%s is a tree of Jackson 2; use Jackson 3's tools.jackson.databind.JsonNode, which reads the same JSON"
                .formatted(type.getRawClass().getName()));
      }
    }
  }

  private static @Nullable PropertyName nameIfAnnotated(Annotated member, String annotation) {
    return member
            .annotations()
            .anyMatch(it -> it.annotationType().getName().equals(OLD + annotation))
        ? PropertyName.USE_DEFAULT
        : null;
  }

  private static final class Checks extends NopAnnotationIntrospector {
    private static final long serialVersionUID = 1L;

    @Override
    public @Nullable Object findSerializer(MapperConfig<?> config, Annotated element) {
      check(config, element);
      checkIsNoOldTree(element.getType());
      return null;
    }

    @Override
    public @Nullable Object findDeserializer(MapperConfig<?> config, Annotated element) {
      return findSerializer(config, element);
    }

    @Override
    public @Nullable Object findKeySerializer(MapperConfig<?> config, Annotated element) {
      return findSerializer(config, element);
    }

    @Override
    public @Nullable Object findKeyDeserializer(MapperConfig<?> config, Annotated element) {
      return findSerializer(config, element);
    }

    /** Jackson asks this about a builder too. */
    @Override
    public @Nullable Object findNamingStrategy(MapperConfig<?> config, AnnotatedClass type) {
      check(config, type);
      return null;
    }

    /** Jackson asks this about an abstract type, which it never reads or writes itself. */
    @Override
    public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(
        MapperConfig<?> config, Annotated element) {
      check(config, element);
      return null;
    }

    /** The annotation makes a private member a property, which the checks must therefore see. */
    @Override
    public @Nullable PropertyName findNameForSerialization(
        MapperConfig<?> config, Annotated member) {
      return nameIfAnnotated(member, "JsonSerialize");
    }

    @Override
    public @Nullable PropertyName findNameForDeserialization(
        MapperConfig<?> config, Annotated member) {
      return nameIfAnnotated(member, "JsonDeserialize");
    }
  }
}
