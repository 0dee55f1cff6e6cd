package dev.quoin.kv.internal.wiring;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.SettingsReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The options of an engine or a transport that were set, even if to their defaults. Immutable. */
public final class OptionValues {
  public static final OptionValues NONE = new OptionValues(Map.of());

  private final Map<Setting<?>, Object> values;

  private OptionValues(Map<Setting<?>, Object> values) {
    this.values = values;
  }

  /** Returns the value that was set, or else the default. */
  @SuppressWarnings("unchecked") // with() stores only a T under a Setting<T>.
  public <T> T get(Setting<T> setting) {
    return (T) values.getOrDefault(setting, setting.defaultValue());
  }

  public boolean isSet(Setting<?> setting) {
    return values.containsKey(setting);
  }

  /** Returns a copy with a value. Throws INVALID_ARGUMENT if it is out of range. */
  public <T> OptionValues with(Setting<T> setting, T value) {
    Map<Setting<?>, Object> copy = new HashMap<>(values);
    copy.put(setting, setting.check(value));
    return new OptionValues(copy);
  }

  /** Returns a copy with a node's platform, unless these options have another than the system's. */
  public OptionValues onNode(Platform platform) {
    return with(Setting.PLATFORM, Wiring.platform(get(Setting.PLATFORM), platform));
  }

  /** Like {@link #onNode(Platform)}, and notifies the node's listener before any of their own. */
  public OptionValues onNode(Platform platform, StorageListener listener) {
    return onNode(platform)
        .with(
            Setting.LISTENER,
            isSet(Setting.LISTENER)
                ? StorageListener.both(listener, get(Setting.LISTENER))
                : listener);
  }

  /**
   * Returns a copy with the values of a node's settings.
   *
   * @param owner the component, such as "engine mmap"
   * @param options the public class of these options
   * @throws KvException INVALID_ARGUMENT if a setting is unknown or invalid, or if the code has set
   *     it to another value
   */
  public OptionValues merge(
      String owner, Class<?> options, List<Setting<?>> known, Map<String, String> settings) {
    SettingsReader reader = new SettingsReader(owner, settings);
    Map<Setting<?>, Object> merged = new HashMap<>(values);
    known.forEach(setting -> setting.read(reader, value -> merged.put(setting, value)));
    reader.end();
    for (Setting<?> setting : known) {
      Object inCode = values.get(setting);
      if (inCode != null && !inCode.equals(merged.get(setting))) {
        throw KvException.notApplied(
            ErrorCode.INVALID_ARGUMENT,
            "the setting %s is %s, but the %s in the code have %s; remove one of them, or make them agree"
                .formatted(
                    setting.name(), settings.get(setting.name()), options.getSimpleName(), inCode));
      }
    }
    return new OptionValues(merged);
  }
}
