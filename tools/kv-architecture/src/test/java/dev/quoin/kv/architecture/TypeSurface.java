package dev.quoin.kv.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import dev.quoin.kv.spi.internal.Internal;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists the promised types, with one line for each type, supertype and member. Types are erased, as
 * in a compiled program. Being public does not make a type promised: it must be named.
 */
final class TypeSurface {
  /** Packages that users browse. Each public type in them must be promised or {@link Internal}. */
  private static final List<String> PACKAGES =
      List.of(
          "dev.quoin.kv",
          "dev.quoin.kv.spi..",
          "dev.quoin.kv.json",
          "dev.quoin.kv.jcache",
          "dev.quoin.kv.boot..",
          "dev.quoin.kv.nearcache",
          "dev.quoin.kv.records",
          "dev.quoin.kv.recipes",
          "dev.quoin.kv.opentelemetry",
          "dev.quoin.kv.core",
          "dev.quoin.kv.core.session",
          "dev.quoin.kv.cluster",
          "dev.quoin.kv.consensus.cluster",
          "dev.quoin.kv.consensus.raft",
          "dev.quoin.kv.backup",
          "dev.quoin.kv.storage.mmap",
          "dev.quoin.kv.storage.mmap.log",
          "dev.quoin.kv.storage.rocks",
          "dev.quoin.kv.storage.lmdb",
          "dev.quoin.kv.transport.netty",
          "dev.quoin.kv.transport.grpc",
          "dev.quoin.kv.http",
          "dev.quoin.kv.client",
          "dev.quoin.kv.server",
          "dev.quoin.kv.server.config",
          "dev.quoin.kv.server.dispatch",
          "dev.quoin.kv.member",
          "dev.quoin.kv.testkit..",
          "dev.quoin.kv.tck..");

  /** The subpackages of {@link #PACKAGES} that are internal as a whole. */
  private static final List<String> INTERNAL_PACKAGES =
      List.of(
          "dev.quoin.kv.spi.internal",
          "dev.quoin.kv.testkit.simulation.internal",
          "dev.quoin.kv.tck.aging",
          "dev.quoin.kv.tck.internal..",
          "dev.quoin.kv.tck.search");

  private static final Set<String> USUAL_METHODS = Set.of("equals", "hashCode", "toString");

  private static final Pattern DECLARATION =
      Pattern.compile("(\\S+) is (an annotation|an interface|an enum|a record|a class)");

  /** Types whose members are promised. */
  private final List<Class<?>> types = new ArrayList<>();

  /** The types and methods that are marked {@link Internal}, which reflection cannot see. */
  private final Set<AnnotatedElement> internal = new HashSet<>();

  private final SortedSet<String> undecided = new TreeSet<>();

  /** Selects the public types among {@code classes} whose canonical names are {@code promised}. */
  TypeSurface(JavaClasses classes, Set<String> promised) {
    for (JavaClass type : classes) {
      if (isReachable(type)) {
        String name = type.getName().replace('$', '.');
        if (isInternal(type)) {
          internal.add(type.reflect());
        } else if (promised.contains(name)) {
          types.add(type.reflect());
          type.getMethods().stream()
              .filter(method -> method.isAnnotatedWith(Internal.class))
              .forEach(method -> internal.add(method.reflect()));
        } else if (isIn(type.getPackageName(), PACKAGES)
            && !isIn(type.getPackageName(), INTERNAL_PACKAGES)) {
          undecided.add(name);
        }
      }
    }
  }

  /** Returns the canonical names of the types that a listing declares. */
  static Set<String> namesIn(Collection<String> listing) {
    return listing.stream()
        .map(DECLARATION::matcher)
        .filter(Matcher::matches)
        .map(line -> line.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the public types in the API's packages that are neither promised nor internal. */
  SortedSet<String> undecided() {
    return undecided;
  }

  /** Returns the promised types that lie in packages whose other types are not checked. */
  List<Class<?>> outsideOfTheApiPackages() {
    return types.stream().filter(type -> !isIn(type.getPackageName(), PACKAGES)).toList();
  }

  /** Describes each use of an unpromised Quoin type in a promised signature. */
  SortedSet<String> leaks() {
    SortedSet<String> leaks = new TreeSet<>();
    for (Class<?> type : types) {
      String name = type.getCanonicalName();
      addLeaks(name, leaks, supertypes(type).toArray(Type[]::new));
      addLeaks(name, leaks, type.getTypeParameters());
      Stream.concat(
              Stream.ofNullable(type.getGenericSuperclass()),
              Stream.of(type.getGenericInterfaces()))
          .forEach(above -> {
            if (above instanceof ParameterizedType generic) {
              addLeaks(name, leaks, generic.getActualTypeArguments());
            }
          });
      for (Executable member : callable(type)) {
        String user = signature(type, member);
        addLeaks(user, leaks, member.getGenericParameterTypes());
        addLeaks(user, leaks, member.getGenericExceptionTypes());
        if (member instanceof Method method) {
          addLeaks(user, leaks, method.getGenericReturnType());
        }
      }
      for (Field field : type.getFields()) {
        addLeaks(name + "." + field.getName(), leaks, field.getGenericType());
      }
    }
    return leaks;
  }

  private void addLeaks(String user, Set<String> leaks, Type... used) {
    Set<Type> mentioned = new HashSet<>();
    addMentioned(mentioned, used);
    for (Type one : mentioned) {
      if (one instanceof Class<?> type
          && type.getName().startsWith("dev.quoin.")
          && !types.contains(type)) {
        leaks.add(user + " uses " + type.getCanonicalName());
      }
    }
  }

  /** Adds some types, and their elements, arguments and bounds. */
  private static void addMentioned(Set<Type> mentioned, Type... used) {
    for (Type one : used) {
      if (!mentioned.add(one)) {
        continue;
      }
      if (one instanceof Class<?> type && type.isArray()) {
        addMentioned(mentioned, type.getComponentType());
      } else if (one instanceof GenericArrayType array) {
        addMentioned(mentioned, array.getGenericComponentType());
      } else if (one instanceof ParameterizedType generic) {
        addMentioned(mentioned, generic.getRawType());
        addMentioned(mentioned, generic.getActualTypeArguments());
      } else if (one instanceof WildcardType wildcard) {
        addMentioned(mentioned, wildcard.getUpperBounds());
        addMentioned(mentioned, wildcard.getLowerBounds());
      } else if (one instanceof TypeVariable<?> variable) {
        addMentioned(mentioned, variable.getBounds());
      }
    }
  }

  SortedSet<String> lines() {
    SortedSet<String> lines = new TreeSet<>();
    for (Class<?> type : types) {
      String name = type.getCanonicalName();
      lines.add(name + " is " + kind(type));
      supertypes(type).forEach(above -> lines.add(name + " is a " + above.getCanonicalName()));
      for (Executable member : callable(type)) {
        if (isListedWith(type, member)) {
          lines.add(signature(type, member) + " returns " + returned(member));
        }
      }
      for (Field field : type.getFields()) {
        if (isListedWith(type, field)) {
          lines.add(name + "." + field.getName() + " holds " + field.getType().getCanonicalName());
        }
      }
    }
    return lines;
  }

  /** An inherited member is listed with its own type, if that is promised. */
  private boolean isListedWith(Class<?> type, Member member) {
    Class<?> owner = member.getDeclaringClass();
    return !USUAL_METHODS.contains(member.getName())
        && (owner == type || (owner.getName().startsWith("dev.quoin.") && !types.contains(owner)));
  }

  /** Returns the abstract methods that an implementation of a promised type must provide. */
  SortedSet<String> obligations() {
    SortedSet<String> lines = new TreeSet<>();
    for (Class<?> type : types) {
      if (!type.isSealed() && !type.isEnum()) {
        for (Method method : type.getMethods()) {
          if (Modifier.isAbstract(method.getModifiers()) && isListedWith(type, method)) {
            lines.add(signature(type, method) + " returns " + returned(method));
          }
        }
      }
    }
    return lines;
  }

  private List<Executable> callable(Class<?> type) {
    List<Executable> members = new ArrayList<>();
    for (Method method : type.getMethods()) {
      if (!method.isSynthetic() && method.getDeclaringClass() != Object.class) {
        members.add(method);
      }
    }
    boolean extendable = !Modifier.isFinal(type.getModifiers()) && !type.isSealed();
    for (AccessibleObject declared : type.getDeclaredConstructors()) {
      addIfReachable((Constructor<?>) declared, extendable, members);
    }
    for (Method declared : type.getDeclaredMethods()) {
      if (Modifier.isProtected(declared.getModifiers()) && !declared.isSynthetic()) {
        addIfReachable(declared, extendable, members);
      }
    }
    members.removeIf(
        member -> internal.contains(member) || internal.contains(member.getDeclaringClass()));
    return members;
  }

  private static void addIfReachable(
      Executable member, boolean extendable, List<Executable> members) {
    if (Modifier.isPublic(member.getModifiers())
        || (extendable && Modifier.isProtected(member.getModifiers()))) {
      members.add(member);
    }
  }

  private static boolean isIn(String name, List<String> packages) {
    return packages.stream().anyMatch(pattern -> Modules.matches(name, pattern));
  }

  private static boolean isInternal(JavaClass type) {
    return type.isAnnotatedWith(Internal.class)
        || type.getEnclosingClass().map(TypeSurface::isInternal).orElse(false);
  }

  private static boolean isReachable(JavaClass type) {
    return type.getModifiers().contains(JavaModifier.PUBLIC)
        && !type.isAnonymousClass()
        && !type.isLocalClass()
        && type.getEnclosingClass().map(TypeSurface::isReachable).orElse(true);
  }

  /** Returns the public direct supertypes, and the indirect ones that belong to Quoin. */
  private Set<Class<?>> supertypes(Class<?> type) {
    List<Class<?>> direct = new ArrayList<>(Arrays.asList(type.getInterfaces()));
    if (type.getSuperclass() != null && type.getSuperclass() != Object.class) {
      direct.add(type.getSuperclass());
    }
    Set<Class<?>> above = new LinkedHashSet<>(direct);
    for (Class<?> one : direct) {
      supertypes(one).stream()
          .filter(it -> it.getName().startsWith("dev.quoin."))
          .forEach(above::add);
    }
    above.removeIf(one -> !Modifier.isPublic(one.getModifiers()) || internal.contains(one));
    return above;
  }

  private static String kind(Class<?> type) {
    if (type.isAnnotation()) {
      return "an annotation";
    } else if (type.isInterface()) {
      return "an interface";
    } else if (type.isEnum()) {
      return "an enum";
    }
    return type.isRecord() ? "a record" : "a class";
  }

  private static String signature(Class<?> type, Executable member) {
    String parameters =
        Arrays.stream(member.getParameterTypes())
            .map(Class::getCanonicalName)
            .collect(Collectors.joining(", ", "(", ")"));
    String name = member instanceof Constructor ? "new" : ((Member) member).getName();
    String how = Modifier.isStatic(member.getModifiers()) ? "::" : ".";
    return type.getCanonicalName() + how + name + parameters;
  }

  private static String returned(Executable member) {
    return member instanceof Method method
        ? method.getReturnType().getCanonicalName()
        : member.getDeclaringClass().getCanonicalName();
  }
}
