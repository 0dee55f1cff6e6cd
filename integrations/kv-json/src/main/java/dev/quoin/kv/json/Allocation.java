package dev.quoin.kv.json;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.ValueInstantiators;
import tools.jackson.databind.module.SimpleModule;

/**
 * Creates an object without running its constructors, as Java serialization does. That covers
 * immutable classes, builders and Spring Data's pages. A class with a transient field is left out,
 * because nothing would initialize that field.
 */
final class Allocation extends SimpleModule {
  private static final long serialVersionUID = 1L;

  @Override
  public void setupModule(SetupContext context) {
    context.addValueInstantiators(
        new ValueInstantiators.Base() {
          @Override
          public ValueInstantiator modifyValueInstantiator(
              DeserializationConfig config,
              BeanDescription.Supplier bean,
              ValueInstantiator found) {
            return found.canCreateUsingDefault() || !isAllocatable(bean.getBeanClass())
                ? found
                : new Allocator(bean.getBeanClass());
          }
        });
  }

  private static boolean isAllocatable(Class<?> type) {
    if (type.isInterface() || Modifier.isAbstract(type.getModifiers())) {
      return false;
    }
    // The fields of the JDK's classes, which include Record and Enum, cannot be set.
    for (Class<?> each = type; each != Object.class; each = each.getSuperclass()) {
      if (TrustedTypes.isJdk(each)
          || dependsOnIdentity(each)
          || Stream.of(each.getDeclaredFields())
              .anyMatch(field -> Modifier.isTransient(field.getModifiers()))) {
        return false;
      }
    }
    return true;
  }

  /** A copy of a constant would differ from it. */
  private static boolean dependsOnIdentity(Class<?> type) {
    List<String> methods = Stream.of(type.getDeclaredMethods()).map(Method::getName).toList();
    boolean hasConstants =
        Stream.of(type.getDeclaredFields())
            .anyMatch(field -> Modifier.isStatic(field.getModifiers()) && field.getType() == type);
    return methods.contains("readResolve") || (hasConstants && !methods.contains("equals"));
  }

  private static final class Allocator extends ValueInstantiator.Base {
    private volatile @Nullable Constructor<?> constructor;

    Allocator(Class<?> type) {
      super(type);
    }

    @Override
    public boolean canCreateUsingDefault() {
      return true;
    }

    @Override
    public Object createUsingDefault(DeserializationContext context) {
      try {
        Constructor<?> known = constructor;
        if (known == null) {
          known = serializationConstructor(getValueClass());
          constructor = known;
        }
        return known.newInstance();
      } catch (ReflectiveOperationException e) {
        throw context.instantiationException(getValueClass(), e);
      }
    }

    /** Uses reflection, because javac's warning about this supported API cannot be suppressed. */
    private static Constructor<?> serializationConstructor(Class<?> type)
        throws ReflectiveOperationException {
      Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");
      return (Constructor<?>)
          factory
              .getMethod("newConstructorForSerialization", Class.class, Constructor.class)
              .invoke(
                  factory.getMethod("getReflectionFactory").invoke(null),
                  type,
                  Object.class.getConstructor());
    }
  }
}
