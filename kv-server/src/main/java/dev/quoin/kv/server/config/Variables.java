package dev.quoin.kv.server.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValueFactory;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.text.EditDistance;
import dev.quoin.kv.spi.runtime.Platform;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Overrides settings with environment variables. */
final class Variables {
  private static final String PREFIX = "QUOIN_";
  private static final String FOUNDERS = "quoin.cluster.founders";

  /** The founder names that a variable can express; punctuation would be ambiguous. */
  private static final Pattern PLAIN_NAME = Pattern.compile("[A-Z0-9]+");

  /** The variables that Kubernetes defines for a service named, say, quoin or quoin-store. */
  private static final Pattern KUBERNETES_SERVICE =
      Pattern.compile(".*_(SERVICE_(HOST|PORT)(_.*)?|PORT(_\\d+_(TCP|UDP|SCTP)(_.*)?)?)");

  /** An unknown variable within this edit distance of a known one is treated as a typo. */
  private static final int MAX_TYPO_DISTANCE = 2;

  private final Map<String, String> environment;

  Variables(Map<String, String> environment) {
    this.environment = environment;
  }

  /** Returns the name of the variable that overrides a setting. */
  static String of(String path) {
    return String.join("_", ConfigUtil.splitPath(path))
        .replaceAll("[^A-Za-z0-9]", "_")
        .toUpperCase(Locale.ROOT);
  }

  /**
   * Returns the settings with the environment applied.
   *
   * @param blocks the names of the top-level blocks
   * @param file the text of the user's configuration; variables that it mentions are never rejected
   * @throws KvException INVALID_ARGUMENT if a variable looks like a setting but matches none
   */
  Config applyTo(Config settings, Set<String> blocks, String file) {
    Map<String, String> paths = new TreeMap<>();
    settings.entrySet().forEach(setting -> paths.put(of(setting.getKey()), setting.getKey()));
    Config result = settings;
    for (Map.Entry<String, String> each : new TreeMap<>(environment).entrySet()) {
      String variable = each.getKey();
      // A setting's own name may end in "file", and so may a variable that the user substitutes.
      if (variable.endsWith(ValueFile.SUFFIX)
          && !paths.containsKey(variable)
          && !file.contains(variable)) {
        String plain = variable.substring(0, variable.length() - ValueFile.SUFFIX.length());
        String setting = setting(plain, paths);
        if (setting != null) {
          rejectIfBothSet(plain, variable);
          ValueFile source = new ValueFile(variable, each.getValue(), setting);
          result = result.withValue(setting, source.read(Platform.system().files()));
          continue;
        }
      }
      String path = setting(variable, paths);
      if (path != null) {
        result =
            result.withValue(
                path, ConfigValueFactory.fromAnyRef(each.getValue(), "variable " + variable));
      } else if (variable.startsWith(PREFIX) && !file.contains(variable)) {
        rejectTypo(variable, paths.keySet(), blocks);
      }
    }
    return result;
  }

  private static @Nullable String setting(String variable, Map<String, String> paths) {
    return paths.containsKey(variable) ? paths.get(variable) : founder(variable);
  }

  private void rejectIfBothSet(String plain, String fromFile) {
    if (environment.containsKey(plain)) {
      throw Settings.error(
          "variables %s and %s are both set; unset one of them".formatted(plain, fromFile));
    }
  }

  /** Returns the founder that a variable adds, or null. Variables cannot add other settings. */
  private static @Nullable String founder(String variable) {
    String prefix = of(FOUNDERS) + "_";
    if (!variable.startsWith(prefix)) {
      return null;
    }
    String name = variable.substring(prefix.length());
    if (!PLAIN_NAME.matcher(name).matches()) {
      throw Settings.error(
          "variable %s: founder name %s must contain only letters and digits, as in %sN1 for n1; define other names in the configuration file"
              .formatted(variable, name, prefix));
    }
    return FOUNDERS + "." + ConfigUtil.quoteString(name.toLowerCase(Locale.ROOT));
  }

  private static void rejectTypo(String variable, Set<String> known, Set<String> blocks) {
    Optional<String> suggestion =
        Stream.concat(known.stream(), known.stream().map(each -> each + ValueFile.SUFFIX))
            .filter(each -> EditDistance.of(variable, each) <= MAX_TYPO_DISTANCE)
            .findFirst();
    boolean inBlock =
        blocks.stream().anyMatch(block -> variable.startsWith(PREFIX + of(block) + "_"));
    if (suggestion.isPresent() || (inBlock && !KUBERNETES_SERVICE.matcher(variable).matches())) {
      throw Settings.error(
          "variable %s: unknown setting (%s)"
              .formatted(
                  variable,
                  suggestion
                      .map(each -> "did you mean " + each + "?")
                      .orElse(
                          "a variable can only override a setting that has a default or is in the"
                              + " configuration file")));
    }
  }
}
