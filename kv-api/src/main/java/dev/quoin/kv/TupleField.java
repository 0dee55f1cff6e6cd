package dev.quoin.kv;

import dev.quoin.kv.tuple.TupleReader;
import dev.quoin.kv.tuple.TupleWriter;
import java.lang.invoke.MethodType;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts one component of a {@link TupleCodec}'s record. */
interface TupleField {
  /** Returns whether a value may stand for this component. Any integer fits an integer. */
  boolean accepts(Object value);

  void write(Object value, TupleWriter out);

  Object read(TupleReader in);

  /** Returns the number of nulls that stand for a null value. */
  default int width() {
    return 1;
  }

  /** A value that is not an integer or a record. */
  record Plain<T>(Class<T> type, BiConsumer<TupleWriter, T> writer, Function<TupleReader, T> reader)
      implements TupleField {
    @Override
    public boolean accepts(Object value) {
      return type.isInstance(value);
    }

    @Override
    public void write(Object value, TupleWriter out) {
      writer.accept(out, type.cast(value));
    }

    @Override
    public Object read(TupleReader in) {
      return reader.apply(in);
    }
  }

  /** An integer of any width. */
  record Integral(long min, long max, LongFunction<Object> box) implements TupleField {
    private static final Set<Class<?>> TYPES =
        Set.of(Long.class, Integer.class, Short.class, Byte.class);

    @Override
    public boolean accepts(Object value) {
      return TYPES.contains(value.getClass());
    }

    @Override
    public void write(Object value, TupleWriter out) {
      out.integer(((Number) value).longValue());
    }

    @Override
    public Object read(TupleReader in) {
      return box.apply(in.integer(min, max));
    }
  }

  /**
   * A record, which is the sequence of its components. A null record is stored like one whose
   * components are all null, so it sorts first and cannot be mistaken for a part of another.
   */
  record OfRecord(
      Constructor<?> constructor,
      List<Method> accessors,
      List<TupleField> fields,
      boolean allowsNulls)
      implements TupleField {
    /** {@code outer} lists the records that contain this one. */
    static OfRecord of(Class<?> type, List<Class<?>> outer) {
      RecordComponent[] components = type.getRecordComponents();
      if (components == null || components.length == 0 || outer.contains(type)) {
        throw new IllegalArgumentException(
            "%s cannot be a tuple key; use a record that has components and does not contain itself"
                .formatted(type.getName()));
      }
      List<Class<?>> path = new ArrayList<>(outer);
      path.add(type);
      Class<?>[] types =
          Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
      try {
        return new OfRecord(
            open(type, type.getDeclaredConstructor(types)),
            Stream.of(components).map(each -> open(type, each.getAccessor())).toList(),
            Stream.of(components).map(each -> field(each, path)).toList(),
            false);
      } catch (NoSuchMethodException e) {
        throw new IllegalArgumentException(type.getName() + " has no canonical constructor", e);
      }
    }

    private static <M extends AccessibleObject> M open(Class<?> type, M member) {
      if (!member.trySetAccessible()) {
        throw new IllegalArgumentException(
            "cannot access %s; add \"opens %s;\" to the module-info.java of %s"
                .formatted(type.getName(), type.getPackageName(), type.getModule().getName()));
      }
      return member;
    }

    private static TupleField field(RecordComponent component, List<Class<?>> path) {
      return field(name(component.getAccessor()), component.getType(), path);
    }

    /** Returns the field for a type. An error message refers to it as {@code name}. */
    static TupleField field(String name, Class<?> declared, List<Class<?>> path) {
      Class<?> type = MethodType.methodType(declared).wrap().returnType();
      TupleField field = type.isRecord() ? of(type, path) : TupleTypes.field(type);
      if (field == null) {
        throw new IllegalArgumentException(
            "%s has type %s, which a tuple key does not support; use %s"
                .formatted(name, declared.getSimpleName(), TupleTypes.NAMES));
      }
      return field;
    }

    static TupleField allowingNulls(TupleField field) {
      return field instanceof OfRecord record
          ? new OfRecord(
              record.constructor,
              record.accessors,
              record.fields.stream().map(OfRecord::allowingNulls).toList(),
              true)
          : field;
    }

    boolean hasNull(Object value) {
      try {
        for (int i = 0; i < fields.size(); i++) {
          Object component = accessors.get(i).invoke(value);
          if (component == null
              || (fields.get(i) instanceof OfRecord inner && inner.hasNull(component))) {
            return true;
          }
        }
        return false;
      } catch (ReflectiveOperationException e) {
        throw failed(e);
      }
    }

    @Override
    public int width() {
      return fields.stream().mapToInt(TupleField::width).sum();
    }

    private boolean isNullable(int index) {
      return allowsNulls && !accessors.get(index).getReturnType().isPrimitive();
    }

    private static String name(Method accessor) {
      return accessor.getDeclaringClass().getSimpleName() + "." + accessor.getName();
    }

    @Override
    public boolean accepts(Object value) {
      return constructor.getDeclaringClass().isInstance(value);
    }

    @Override
    public void write(Object value, TupleWriter out) {
      try {
        for (int i = 0; i < fields.size(); i++) {
          write(i, accessors.get(i).invoke(value), out);
        }
      } catch (ReflectiveOperationException e) {
        throw failed(e);
      }
    }

    /** Writes values for the first components. */
    void writeLeading(List<?> values, TupleWriter out) {
      if (values.size() > fields.size()) {
        throw new IllegalArgumentException(
            "%s has %s components, but got %s values"
                .formatted(
                    constructor.getDeclaringClass().getSimpleName(), fields.size(), values.size()));
      }
      for (int i = 0; i < values.size(); i++) {
        write(i, values.get(i), out);
      }
    }

    private void write(int index, @Nullable Object value, TupleWriter out) {
      if (value == null && isNullable(index)) {
        for (int i = fields.get(index).width(); i > 0; i--) {
          out.nothing();
        }
        return;
      }
      if (value == null || !fields.get(index).accepts(value)) {
        Method accessor = accessors.get(index);
        throw new IllegalArgumentException(
            "%s: %s (expected: a value of type %s)"
                .formatted(
                    name(accessor),
                    value == null ? "null" : "a value of type " + value.getClass().getSimpleName(),
                    accessor.getReturnType().getSimpleName()));
      }
      fields.get(index).write(value, out);
    }

    @Override
    public Object read(TupleReader in) {
      Object[] values = new Object[fields.size()];
      for (int i = 0; i < values.length; i++) {
        if (!isNullable(i) || !in.skipNulls(fields.get(i).width())) {
          values[i] = fields.get(i).read(in);
        }
      }
      try {
        return constructor.newInstance(values);
      } catch (ReflectiveOperationException e) {
        throw failed(e);
      }
    }

    private static RuntimeException failed(ReflectiveOperationException e) {
      if (e instanceof InvocationTargetException && e.getCause() instanceof Error error) {
        throw error;
      }
      return e.getCause() instanceof RuntimeException own ? own : new IllegalStateException(e);
    }
  }
}
