package dev.quoin.kv.json;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DatabindContext;
import tools.jackson.databind.DefaultTyping;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.annotation.JsonNaming;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.jsontype.BasicPolymorphicTypeValidator;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.jsontype.PolymorphicTypeValidator;
import tools.jackson.databind.jsontype.TypeIdResolver;
import tools.jackson.databind.jsontype.impl.DefaultTypeResolverBuilder;
import tools.jackson.databind.jsontype.impl.TypeIdResolverBase;
import tools.jackson.databind.type.MapLikeType;

/**
 * Names the class of each value of one declared type. An ID is the class's name, followed by {@code
 * #} and a checksum of its fields unless it is one of the JDK's. Since the keys of a JSON object
 * are strings, the ID of a map with other keys ends with a space and their class.
 */
final class TypeIds extends TypeIdResolverBase {
  private static final long serialVersionUID = 1L;

  private static final String DATABIND = JsonNaming.class.getPackageName();
  private static final MapperConfig<?> CONFIG =
      StoredFormat.builder().build().serializationConfig();

  private static final ClassValue<String> IDS =
      new ClassValue<>() {
        @Override
        protected String computeValue(Class<?> type) {
          return TrustedTypes.isJdk(type) || type.isArray() || type.isEnum()
              ? type.getName()
              : type.getName() + "#" + checksum(type);
        }
      };

  /** The prefixes of the libraries' collection classes that have nothing but their contents. */
  private static final List<String> PLAIN_COLLECTIONS =
      List.of(
          "kotlin.collections.",
          "org.hibernate.collection.",
          "com.google.common.collect.RegularImmutable",
          "com.google.common.collect.SingletonImmutable");

  private static final Set<Class<?>> SPECIAL_MAPS = Set.of(IdentityHashMap.class, Properties.class);

  private final JavaType declared;
  private final TrustedTypes types;

  private TypeIds(JavaType declared, TrustedTypes types) {
    this.declared = declared;
    this.types = types;
  }

  /** Gives an ID to every value whose class could differ from its declared type, or change. */
  static final class Builder extends DefaultTypeResolverBuilder {
    private static final long serialVersionUID = 1L;

    private final TrustedTypes types;

    Builder(TrustedTypes types) {
      // TypeIds checks each class itself, so the validator allows none.
      super(
          BasicPolymorphicTypeValidator.builder().build(),
          DefaultTyping.NON_FINAL,
          JsonTypeInfo.As.PROPERTY);
      this.types = types;
    }

    /** A value without an ID is rejected, whatever class its declared type would default to. */
    @Override
    public Builder withDefaultImpl(Class<?> type) {
      return this;
    }

    @Override
    public boolean useForType(JavaType type) {
      Class<?> raw = type.getRawClass();
      return !type.isPrimitive()
          && !type.isEnumType()
          && raw != EnumSet.class
          && raw != EnumMap.class
          && !(type.isFinal() && (TrustedTypes.isJdk(raw) || raw.isArray()));
    }

    @Override
    protected TypeIdResolver idResolver(
        DatabindContext context,
        JavaType declared,
        PolymorphicTypeValidator validator,
        Collection<NamedType> subtypes,
        boolean writes,
        boolean reads) {
      return new TypeIds(declared, types);
    }
  }

  /** Returns the fields that hold an object's state, without those of the JDK's classes. */
  static Stream<Field> fields(Class<?> type) {
    return Stream.<Class<?>>iterate(
            type, each -> each != null && !TrustedTypes.isJdk(each), Class::getSuperclass)
        .flatMap(each -> Stream.of(each.getDeclaredFields()))
        .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0);
  }

  private static String checksum(Class<?> type) {
    CRC32 checksum = new CRC32();
    Stream.concat(
            fields(type)
                .map(field -> nameOf(field) + ":" + field.getGenericType().getTypeName() + ";"),
            databindAnnotations(type))
        .sorted()
        .forEach(field -> checksum.update(field.getBytes(StandardCharsets.UTF_8)));
    return Long.toHexString(checksum.getValue());
  }

  /** A field with another name in JSON would be left empty. */
  private static String nameOf(Field field) {
    JsonProperty property = field.getAnnotation(JsonProperty.class);
    return field.getName() + (property == null ? "" : "=" + property.value());
  }

  /**
   * Describes the annotations that can give a class another form. A release that lacks or ignores
   * one must not share entries with a release that obeys it.
   */
  private static Stream<String> databindAnnotations(Class<?> type) {
    AnnotatedClass bean = Beans.annotationsOf(CONFIG, CONFIG.constructType(type));
    List<Annotated> elements = new ArrayList<>(List.of(bean));
    bean.fields().forEach(elements::add);
    bean.memberMethods().forEach(elements::add);
    return elements.stream()
        .flatMap(element ->
            element
                .annotations()
                .filter(it -> it.annotationType().getPackageName().equals(DATABIND))
                .map(it -> element.getName() + "@" + describe(it) + ";"));
  }

  private static String describe(Annotation annotation) {
    return annotation instanceof JsonNaming naming
        ? naming.value().getName()
        : annotation.annotationType().getSimpleName();
  }

  @Override
  public JsonTypeInfo.Id getMechanism() {
    return JsonTypeInfo.Id.CUSTOM;
  }

  @Override
  public String idFromValue(DatabindContext context, Object value) {
    return idFromValueAndType(context, value, classOf(value));
  }

  @Override
  public String idFromValueAndType(
      DatabindContext context, @Nullable Object value, Class<?> suggested) {
    if ((value instanceof SortedSet<?> set && set.comparator() != null)
        || (value instanceof SortedMap<?, ?> sorted && sorted.comparator() != null)) {
      throw invalid("JSON cannot hold the comparator of a " + suggested.getName());
    }
    String id = IDS.get(types.check(readAs(suggested)));
    if (value instanceof Map<?, ?> map) {
      List<Class<?>> keys =
          map.keySet().stream()
              .filter(Objects::nonNull)
              .<Class<?>>map(TypeIds::classOf)
              .distinct()
              .toList();
      if (keys.size() > 1) {
        throw invalid("the keys of a map must have one class, but have " + keys);
      } else if (keys.size() == 1 && keys.get(0) != String.class) {
        return id + " " + types.check(keys.get(0)).getName();
      }
    }
    return id;
  }

  private static Class<?> classOf(Object value) {
    return value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
  }

  /** Replaces a collection class by a common one, where the reader cannot depend on the class. */
  private Class<?> readAs(Class<?> type) {
    Class<?> common = commonClass(type);
    if (type == HashSet.class) {
      // Keeps the order, by which RoundTrip pairs elements that have no equals method.
      return LinkedHashSet.class;
    } else if (common == null || types.contains(type) || !declared.isTypeOrSuperTypeOf(common)) {
      return type;
    }
    // Any other class may have state or rules of its own, such as keys that ignore case.
    boolean isPlain =
        TrustedTypes.isJdk(type)
            ? type.isMemberClass() || (declared.isContainerType() && !SPECIAL_MAPS.contains(type))
            : PLAIN_COLLECTIONS.stream().anyMatch(type.getName()::startsWith);
    return isPlain ? common : type;
  }

  private static @Nullable Class<?> commonClass(Class<?> type) {
    if (Map.class.isAssignableFrom(type)) {
      return SortedMap.class.isAssignableFrom(type) ? TreeMap.class : LinkedHashMap.class;
    } else if (Set.class.isAssignableFrom(type)) {
      return SortedSet.class.isAssignableFrom(type) ? TreeSet.class : LinkedHashSet.class;
    }
    return Collection.class.isAssignableFrom(type) && !Queue.class.isAssignableFrom(type)
        ? ArrayList.class
        : null;
  }

  @Override
  public JavaType typeFromId(DatabindContext context, String id) {
    String[] parts = id.split(" ", 2);
    Class<?> type = types.load(parts[0].split("#", 2)[0]);
    if (!IDS.get(type).equals(parts[0])) {
      throw invalid("the fields of class " + type.getName() + " have changed");
    } else if (!declared.isTypeOrSuperTypeOf(type)) {
      throw invalid("class " + type.getName() + " is not a " + declared.toCanonical());
    }
    JavaType result = context.getTypeFactory().constructSpecializedType(declared, type);
    return parts.length == 2 && result instanceof MapLikeType map
        ? map.withKeyType(context.constructType(types.load(parts[1])))
        : result;
  }

  private static KvException invalid(String message) {
    return KvException.notApplied(ErrorCode.INVALID_ARGUMENT, message);
  }
}
