package dev.quoin.kv.bench.contender;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import java.lang.reflect.Constructor;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;

/** Opens a user's engine that has no factory, through a public constructor. */
record EngineClass(Constructor<?> constructor) implements StorageEngineFactory {
  /**
   * Returns a factory for a class that is a factory or an engine.
   *
   * @throws IllegalArgumentException if the class is missing or unsuitable
   */
  static StorageEngineFactory load(String name) {
    try {
      Class<?> type = Class.forName(name);
      if (StorageEngineFactory.class.isAssignableFrom(type)) {
        return (StorageEngineFactory) type.getConstructor().newInstance();
      }
      for (Class<?>[] parameters : new Class<?>[][] {{Path.class}, {}}) {
        for (Constructor<?> each : type.asSubclass(StorageEngine.class).getConstructors()) {
          if (Arrays.equals(each.getParameterTypes(), parameters)) {
            return new EngineClass(each);
          }
        }
      }
      throw new NoSuchMethodException();
    } catch (ClassNotFoundException e) {
      throw new IllegalArgumentException(
          name.matches("[a-z][a-z0-9,-]*")
              ? "--engine takes the name of a class; to select engines, use --contenders " + name
              : "--engine: class " + name + " was not found; add its jar to KV_CLASSPATH",
          e);
    } catch (ClassCastException | NoSuchMethodException e) {
      throw new IllegalArgumentException(
          "--engine: %s (expected: a StorageEngineFactory, or a StorageEngine whose public constructor takes a Path or nothing)"
              .formatted(name),
          e);
    } catch (ReflectiveOperationException | LinkageError e) {
      throw new IllegalArgumentException(
          "--engine: cannot load " + name + ": " + Objects.requireNonNullElse(e.getCause(), e), e);
    }
  }

  @Override
  public String name() {
    return constructor.getDeclaringClass().getSimpleName();
  }

  @Override
  public void checkSettings(Map<String, String> settings) {
    if (!settings.isEmpty()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, name() + " needs a StorageEngineFactory to take settings");
    }
  }

  @Override
  public StorageEngine open(
      Path directory, Platform platform, StorageListener listener, Map<String, String> settings) {
    try {
      Object[] arguments = Arrays.copyOf(new Object[] {directory}, constructor.getParameterCount());
      return (StorageEngine) constructor.newInstance(arguments);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "cannot create " + name() + ": " + Objects.requireNonNullElse(e.getCause(), e), e);
    }
  }
}
