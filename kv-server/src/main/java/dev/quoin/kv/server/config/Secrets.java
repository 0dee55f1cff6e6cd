package dev.quoin.kv.server.config;

import com.typesafe.config.ConfigValue;
import java.util.regex.Pattern;

/** Decides which values of a configuration may be printed. */
final class Secrets {
  static final String MASK = "********";

  /** Matches secrets by name, so that it also covers the settings of plug-ins. */
  private static final String NAME =
      "(?i)(password|passphrase|secret|credential|token(?!s)|(access|api|private)[-_]?key)";

  private static final Pattern SECRET_NAME = Pattern.compile(NAME);
  private static final Pattern ASSIGNMENT = Pattern.compile(NAME + "[\\w\"-]*\\s*[=:]");
  private static final Pattern USER_INFO = Pattern.compile("(?<=://)\\S+(?=@)");

  private Secrets() {}

  /** Returns whether the last part of a setting's path marks it as a secret. */
  static boolean isSecret(String path) {
    return SECRET_NAME.matcher(path.substring(path.lastIndexOf('.') + 1)).find();
  }

  /** Returns whether a piece of configuration text sets a secret. */
  static boolean occurIn(String text) {
    return ASSIGNMENT.matcher(text).find();
  }

  /** Returns a value as it may be printed. An empty one stays empty, to show that it is unset. */
  static String printable(String path, ConfigValue value) {
    String text = String.valueOf(value.unwrapped());
    if (!text.isEmpty() && (isSecret(path) || ValueFile.isSourceOf(value) || occurIn(text))) {
      return MASK;
    }
    return USER_INFO.matcher(text).replaceAll(MASK);
  }
}
