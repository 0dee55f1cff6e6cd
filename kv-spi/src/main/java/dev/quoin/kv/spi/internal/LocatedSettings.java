package dev.quoin.kv.spi.internal;

import java.util.AbstractMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map of settings that also records where each was written. Factories receive it as a
 * plain map, and their {@code SettingsReader} adds the location to its errors.
 */
public final class LocatedSettings extends AbstractMap<String, String> {
  private final Map<String, String> values;
  private final Map<String, String> locations;

  /** Copies the values and their locations, such as {@code node.conf:7}, both by setting name. */
  public LocatedSettings(Map<String, String> values, Map<String, String> locations) {
    this.values = Map.copyOf(values);
    this.locations = Map.copyOf(locations);
  }

  /** Returns an immutable copy that keeps the locations, if there are any. */
  public static LocatedSettings copyOf(Map<String, String> settings) {
    return settings instanceof LocatedSettings located
        ? located
        : new LocatedSettings(settings, Map.of());
  }

  /** Returns where a setting was written, or null if that is unknown. */
  public @Nullable String location(String name) {
    return locations.get(name);
  }

  @Override
  public Set<Map.Entry<String, String>> entrySet() {
    return values.entrySet();
  }
}
