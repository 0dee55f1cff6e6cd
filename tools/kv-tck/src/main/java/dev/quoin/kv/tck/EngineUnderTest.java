package dev.quoin.kv.tck;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The engine type that a kit tests.
 *
 * @param factory opens the engine
 * @param settings the settings to open it with
 * @param badSettings settings that the engine must reject, each applied on top of {@code settings}
 */
record EngineUnderTest(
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
    arguments.add(factory.getClass().getName());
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
      Object factory = Class.forName(arguments[first]).getConstructor().newInstance();
      return new EngineUnderTest((StorageEngineFactory) factory, settings, List.of());
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException(
          "cannot instantiate "
              + arguments[first]
              + "; make it public, with a public no-argument constructor",
          e);
    }
  }
}
