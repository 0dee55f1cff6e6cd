package dev.quoin.kv.server.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the settings that differ from their defaults, but that other settings leave unused. */
final class UnusedSettings {
  private final Map<String, ConfigValue> changed;
  private final List<String> messages = new ArrayList<>();

  private UnusedSettings(Settings settings) {
    Config defaults = Layers.reference().getConfig(Layers.ROOT);
    changed = settings.values();
    // Compared as text, because the value of a variable is always a string.
    changed
        .entrySet()
        .removeIf(each ->
            defaults.hasPath(each.getKey())
                && defaults
                    .getAnyRef(each.getKey())
                    .toString()
                    .equals(each.getValue().unwrapped().toString()));
    changed.keySet().removeAll(Set.of("security.enabled", "cluster.consensus"));
  }

  /** Returns a message for each cause. It has names but no values, which may be secret. */
  static List<String> find(Settings settings, NodeConfig config) {
    UnusedSettings unused = new UnusedSettings(settings);
    unused.when(config.cluster() == null, "cluster.founders is empty", "cluster", "node.zone");

    String model = config.dispatch().model();
    unused.when(
        model.equals("event-loop"),
        "dispatch.model is " + model,
        "dispatch.threads",
        "dispatch.queue");
    unused.when(
        model.equals("thread-per-request"), "dispatch.model is " + model, "dispatch.threads");

    SecurityConfig security = config.security();

    unused.when(!security.enabled(), "security.enabled is false", "security");
    unused.when(
        security.audit().file() == null, "security.audit.file is not set", "security.audit");
    unused.when(
        security.tokens().jwks() == null,
        "security.tokens.jwks.url is not set",
        "security.tokens.jwks");
    unused.when(
        !security.tokens().hasKeys(),
        "security.tokens has neither keys nor jwks.url",
        "security.tokens");

    unused.when(config.backup() == null, "backup.to is not set", "backup");
    // The Helm chart sets backup.log.interval and backup.trial-directory even if they are unused.
    return List.copyOf(unused.messages);
  }

  private void when(boolean holds, String cause, String... paths) {
    List<String> names =
        changed.keySet().stream()
            .filter(name -> Stream.of(paths).anyMatch(path -> (name + ".").startsWith(path + ".")))
            .toList();
    if (holds && !names.isEmpty()) {
      names.forEach(changed::remove);
      messages.add(
          "ignoring quoin.%s, because quoin.%s".formatted(String.join(", quoin.", names), cause));
    }
  }
}
