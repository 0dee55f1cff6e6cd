package dev.quoin.kv.server.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValueFactory;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.EditDistance;
import dev.quoin.kv.spi.runtime.Platform;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What variables of the environment say of settings: each goes before the file. */
final class Variables {
  private static final String PREFIX = "QUOIN_";
  private static final String FOUNDERS = "quoin.cluster.founders";

  /** A variable is in capitals and has one character for all that are no letter or digit. */
  private static final Pattern PLAIN_NAME = Pattern.compile("[A-Z0-9]+");

  /** What Kubernetes says of a service by the name of quoin or quoin-store. */
  private static final Pattern OF_A_SERVICE =
      Pattern.compile(".*_(SERVICE_(HOST|PORT)(_.*)?|PORT(_\\d+_(TCP|UDP|SCTP)(_.*)?)?)");

  /** A variable so few letters away from a setting's was meant to be that. */
  private static final int TYPING_ERROR = 2;

  private final Map<String, String> environment;

  Variables(Map<String, String> environment) {
    this.environment = environment;
  }

  /** Returns the variable that goes before a setting. */
  static String of(String path) {
    return String.join("_", ConfigUtil.splitPath(path))
        .replaceAll("[^A-Za-z0-9]", "_")
        .toUpperCase(Locale.ROOT);
  }

  /**
   * Returns the settings with what the environment says.
   *
   * @param blocks the names of the blocks of settings
   * @param file the text of what the user wrote, whose own variables are not ours to judge
   * @throws KvException INVALID_ARGUMENT if a variable seems to be a setting and is none
   */
  Config over(Config settings, Set<String> blocks, String file) {
    Map<String, String> paths = new TreeMap<>();
    settings.entrySet().forEach(setting -> paths.put(of(setting.getKey()), setting.getKey()));
    Config result = settings;
    for (Map.Entry<String, String> each : new TreeMap<>(environment).entrySet()) {
      String variable = each.getKey();
      // The name of a setting may itself end in "file", and so may a variable of the user's own.
      if (variable.endsWith(ValueFile.SUFFIX)
          && !paths.containsKey(variable)
          && !file.contains(variable)) {
        String plain = variable.substring(0, variable.length() - ValueFile.SUFFIX.length());
        String setting = setting(plain, paths);
        if (setting != null) {
          refuseBoth(plain, variable);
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
        refuseTypingError(variable, paths.keySet(), blocks);
      }
    }
    return result;
  }

  private static @Nullable String setting(String variable, Map<String, String> paths) {
    return paths.containsKey(variable) ? paths.get(variable) : founder(variable);
  }

  private void refuseBoth(String plain, String fromFile) {
    if (environment.containsKey(plain)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "variables %s and %s are both set (expected: one of them; unset the other)"
              .formatted(plain, fromFile));
    }
  }

  /** The only settings that the file need not name to be known are the founders of a cluster. */
  private static @Nullable String founder(String variable) {
    String prefix = of(FOUNDERS) + "_";
    if (!variable.startsWith(prefix)) {
      return null;
    }
    String name = variable.substring(prefix.length());
    if (!PLAIN_NAME.matcher(name).matches()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "variable %s: %s (expected: a name of letters and digits, as %sN1 for n1; the file can name others)"
              .formatted(variable, name, prefix));
    }
    return FOUNDERS + "." + ConfigUtil.quoteString(name.toLowerCase(Locale.ROOT));
  }

  private static void refuseTypingError(String variable, Set<String> known, Set<String> blocks) {
    Optional<String> meant =
        Stream.concat(known.stream(), known.stream().map(each -> each + ValueFile.SUFFIX))
            .filter(each -> EditDistance.of(variable, each) <= TYPING_ERROR)
            .findFirst();
    boolean inBlock =
        blocks.stream().anyMatch(block -> variable.startsWith(PREFIX + of(block) + "_"));
    if (meant.isPresent() || (inBlock && !OF_A_SERVICE.matcher(variable).matches())) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "variable %s: there is no such setting (%s)"
              .formatted(
                  variable,
                  meant
                      .map(each -> "did you mean " + each + "?")
                      .orElse("expected: one that has a default or that the file names")));
    }
  }
}
