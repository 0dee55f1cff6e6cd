package dev.quoin.kv.server.config;

import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the settings that a user has written outside the quoin block. */
final class MisplacedSettings {
  /** The blocks whose keys the user chooses. */
  private static final List<String> OPEN_BLOCKS =
      List.of(
          "cluster.founders.",
          "store.settings.",
          "listeners.main.settings.",
          "security.tokens.subjects.");

  private static final Set<String> OFF = Set.of("", "false", "no", "off", "null");

  private MisplacedSettings() {}

  /**
   * Returns a message for each one.
   *
   * @throws dev.quoin.kv.KvException INVALID_ARGUMENT if one was meant to enable authentication or
   *     TLS, which is off
   */
  static List<String> find(Map<String, ConfigValue> outside, Settings settings, NodeConfig config) {
    Set<String> known =
        Layers.reference().getConfig(Layers.ROOT).entrySet().stream()
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet());
    List<String> messages = new ArrayList<>();
    boolean isUnsafe = false;
    for (Map.Entry<String, ConfigValue> each : outside.entrySet()) {
      // A whole path in double quotes is one key, and so is outside the block too.
      String name = each.getKey().replaceFirst("^quoin\\.", "");

      // An application's own block has other keys too, and the user has decided for the node.
      String block = name.substring(0, name.indexOf('.') + 1);
      boolean isForeign =
          settings.values().containsKey(name)
              && settings.isSet(name)
              && outside.keySet().stream()
                  .anyMatch(key -> key.startsWith(block) && !isSetting(key, known));
      if (isSetting(name, known) && !isForeign) {
        messages.add(
            "%1$s: %2$s has no effect outside the block quoin { … }; move it there, or write quoin.%2$s without quotes"
                .formatted(Settings.place(each.getValue().origin()), name));
        isUnsafe |=
            protects(template(name), config) && !isOff(each.getValue()) && isOff(settings, name);
      }
    }
    if (isUnsafe) {
      throw Settings.error(
          "the node would run without the authentication or TLS that its configuration asks for: "
              + String.join("; ", messages));
    }
    return List.copyOf(messages);
  }

  private static String template(String name) {
    return name.replaceFirst("^listeners\\.[^.]+", "listeners.main");
  }

  private static boolean isSetting(String name, Set<String> known) {
    return known.contains(template(name))
        || OPEN_BLOCKS.stream().anyMatch(template(name)::startsWith);
  }

  private static boolean protects(String name, NodeConfig config) {
    return name.equals("security.enabled")
        || name.startsWith("listeners.main.tls.")
        || (name.startsWith("cluster.peer.tls.") && config.cluster() != null);
  }

  private static boolean isOff(Settings settings, String name) {
    ConfigValue effective = settings.values().get(name);
    return effective == null || isOff(effective);
  }

  /** Renders the value, because it may be an unresolved substitution. */
  private static boolean isOff(ConfigValue value) {
    return OFF.contains(value.render(ConfigRenderOptions.concise()).replace("\"", ""));
  }
}
