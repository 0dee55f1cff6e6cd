package dev.quoin.kv.tck;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * The engine type that a kit tests.
 *
 * @param kit the subclass of the kit, whose method {@code factory} has returned the factory
 * @param factory opens the engine
 * @param settings the settings to open it with
 * @param badSettings settings that the engine must reject, each applied on top of {@code settings}
 */
record EngineUnderTest(
    Class<?> kit,
    StorageEngineFactory factory,
    Map<String, String> settings,
    List<Map<String, String>> badSettings) {

  StorageEngine open(Path directory, StorageListener listener) {
    return open(directory, Platform.system(), listener);
  }

  StorageEngine open(Path directory, Platform platform, StorageListener listener) {
    return factory.open(directory, platform, listener, settings);
  }

  /** Returns the command-line arguments that let a child process open this type of engine. */
  List<String> asArguments() {
    List<String> arguments = new ArrayList<>();
    // A kit may have a constructor with parameters, so a child uses it only if it must.
    arguments.add((hasPublicConstructor(factory.getClass()) ? factory.getClass() : kit).getName());
    settings.forEach((name, value) -> arguments.add(name + "=" + value));
    return arguments;
  }

  /** Parses the result of {@link #asArguments}, starting at index {@code first}. */
  static EngineUnderTest fromArguments(String[] arguments, int first) {
    Map<String, String> settings = new HashMap<>();
    for (int i = first + 1; i < arguments.length; i++) {
      int equals = arguments[i].indexOf('=');
      settings.put(arguments[i].substring(0, equals), arguments[i].substring(equals + 1));
    }
    try {
      Class<?> type = Class.forName(arguments[first]);
      Object factory = ReflectionSupport.newInstance(type);
      if (!(factory instanceof StorageEngineFactory)) {
        factory =
            ReflectionSupport.invokeMethod(
                ReflectionSupport.findMethod(type, "factory").orElseThrow(), factory);
      }
      return new EngineUnderTest(
          type, (StorageEngineFactory) Objects.requireNonNull(factory), settings, List.of());
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException(
          "cannot instantiate " + arguments[first] + "; give it a constructor without parameters",
          e);
    }
  }

  private static boolean hasPublicConstructor(Class<?> type) {
    return Modifier.isPublic(type.getModifiers())
        && Stream.of(type.getConstructors()).anyMatch(it -> it.getParameterCount() == 0);
  }
}
