package dev.quoin.kv.jcache;

import dev.quoin.kv.opener.serialization.ObjectKeys;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Digests what decides the positions and types of an entity's cached properties: the fields,
 * getters and mapping annotations of its class, its superclasses and its embedded classes, the IDs
 * of associated entities, and the version of Hibernate. Thread-safe.
 */
final class EntityShapes {
  private final ClassLoader loader;
  private final Map<String, String> shapes = new ConcurrentHashMap<>();

  /** Stands for a class that cannot be inspected, so that only its writer trusts an entry. */
  private final String unknown = UUID.randomUUID().toString();

  EntityShapes(ClassLoader loader) {
    this.loader = loader;
  }

  /** Returns the shape of an entity, given its name or the role of one of its collections. */
  String of(String name) {
    String known = shapes.get(name);
    return known != null ? known : shapes.computeIfAbsent(name, this::compute);
  }

  private String compute(String name) {
    try {
      Class<?> entity = owner(name);
      Class<?> hibernate = load("org.hibernate.Version");
      if (entity == null || hibernate == null) {
        return unknown;
      }
      Description description = new Description();
      description.facts.add("Hibernate " + hibernate.getPackage().getImplementationVersion());
      description.addClass(entity, false);
      return ObjectKeys.digest(description.facts);
    } catch (LinkageError | TypeNotPresentException e) {
      return unknown;
    }
  }

  /** A role is the entity's name followed by the path of a property. */
  private @Nullable Class<?> owner(String name) {
    Class<?> type = load(name);
    int dot = name.lastIndexOf('.');
    return type != null || dot < 0 ? type : owner(name.substring(0, dot));
  }

  /** Hibernate gives its manager the provider's loader, which need not see the application. */
  private @Nullable Class<?> load(String name) {
    for (ClassLoader each : Arrays.asList(Thread.currentThread().getContextClassLoader(), loader)) {
      try {
        return Class.forName(name, false, each);
      } catch (ClassNotFoundException e) {
        // The next loader may have it.
      }
    }
    return null;
  }

  private static final class Description {
    /** Sorted, because reflection returns members in no particular order. */
    final Set<String> facts = new TreeSet<>();

    private final Set<Class<?>> visited = new HashSet<>();

    /** Adds a class with its superclasses, or only their IDs. */
    void addClass(Class<?> type, boolean onlyIds) {
      for (Class<?> each = type; each != null && !isLibrary(each); each = each.getSuperclass()) {
        if (!onlyIds) {
          visited.add(each);
          facts.add(each.getName() + " " + each.getGenericSuperclass() + mapping(each));
          if (each.getGenericSuperclass() instanceof ParameterizedType above) {
            Stream.of(above.getActualTypeArguments()).forEach(this::addType);
          }
        }
        for (Field field : each.getDeclaredFields()) {
          boolean isState = (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0;
          if ((isState || field.isEnumConstant()) && (!onlyIds || isId(field))) {
            addProperty(each.getName() + "." + field.getName(), field, field.getGenericType());
          }
        }
        for (Method method : each.getDeclaredMethods()) {
          if (isGetter(method) && (!onlyIds || isId(method))) {
            addProperty(
                each.getName() + "." + method.getName(), method, method.getGenericReturnType());
          }
        }
      }
    }

    private void addProperty(String name, AnnotatedElement member, Type type) {
      String mapping = mapping(member);
      facts.add(name + " " + type.getTypeName() + mapping);
      // A getter without annotations returns a field's value, or one that is not cached.
      if ((member instanceof Field || !mapping.isEmpty()) && !has(member, "Transient")) {
        addType(type);
      }
    }

    private void addType(Type type) {
      if (type instanceof ParameterizedType generic) {
        addType(generic.getRawType());
        Stream.of(generic.getActualTypeArguments()).forEach(this::addType);
      } else if (type instanceof WildcardType wildcard) {
        Stream.of(wildcard.getUpperBounds()).forEach(this::addType);
      } else if (type instanceof GenericArrayType array) {
        addType(array.getGenericComponentType());
      } else if (type instanceof Class<?> array && array.isArray()) {
        addType(array.getComponentType());
      } else if (type instanceof Class<?> plain && visited.add(plain)) {
        addClass(plain, has(plain, "Entity"));
      }
    }

    private String mapping(AnnotatedElement element) {
      return annotations(element).map(this::text).sorted().collect(Collectors.joining());
    }

    /** An annotation's own text differs between JDKs, and lists its elements in any order. */
    private String text(Object value) {
      if (value instanceof Annotation annotation) {
        return Stream.of(annotation.annotationType().getDeclaredMethods())
            .map(element -> element.getName() + "=" + text(valueOf(element, annotation)))
            .sorted()
            .collect(
                Collectors.joining(",", " " + annotation.annotationType().getName() + "(", ")"));
      } else if (value instanceof Object[] array) {
        return Stream.of(array).map(this::text).toList().toString();
      } else if (value instanceof Class<?> type) {
        addType(type);
      }
      return Arrays.deepToString(new Object[] {value});
    }

    private static Object valueOf(Method element, Annotation annotation) {
      try {
        return Objects.requireNonNull(element.invoke(annotation));
      } catch (ReflectiveOperationException e) {
        throw new LinkageError("cannot read " + element, e);
      }
    }

    private static Stream<Annotation> annotations(AnnotatedElement element) {
      return Stream.of(element.getDeclaredAnnotations())
          .filter(each ->
              each.annotationType()
                  .getName()
                  .matches(
                      "(jakarta|javax)\\.persistence\\..*|org\\.hibernate\\.annotations\\..*"));
    }

    private static boolean has(AnnotatedElement element, String annotation) {
      return annotations(element)
          .anyMatch(each -> each.annotationType().getSimpleName().equals(annotation));
    }

    private static boolean isId(AnnotatedElement member) {
      return has(member, "Id") || has(member, "EmbeddedId");
    }

    private static boolean isGetter(Method method) {
      return method.getParameterCount() == 0
          && !method.isSynthetic()
          && !Modifier.isStatic(method.getModifiers())
          && (method.getName().startsWith("get") || method.getName().startsWith("is"));
    }

    private static boolean isLibrary(Class<?> type) {
      return type.isPrimitive() || type.getName().matches("(javax?|jakarta|org\\.hibernate)\\..*");
    }
  }
}
