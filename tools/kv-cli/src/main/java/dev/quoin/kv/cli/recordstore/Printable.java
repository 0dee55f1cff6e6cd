package dev.quoin.kv.cli.recordstore;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cli.command.JsonOutput;
import java.util.Base64;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Makes stored text safe to print. Users of an application often choose a job's contents. */
final class Printable {
  private static final String BASE64 = "base64:";
  private static final Pattern ESCAPE = Pattern.compile("\\\\x([0189][0-9a-f]|7f)");

  private Printable() {}

  /** Escapes control characters, including line ends and tabs, as in {@code \x1b}. */
  static String text(String stored) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < stored.length(); i++) {
      char next = stored.charAt(i);
      text.append(Character.isISOControl(next) ? "\\x%02x".formatted((int) next) : next);
    }
    return text.toString();
  }

  /** Reverses {@link #text}. */
  static String unescape(String printed) {
    return ESCAPE
        .matcher(printed)
        .replaceAll(escape -> Character.toString(Integer.parseInt(escape.group(1), 16)));
  }

  /** Returns bytes as text, or null unless they are UTF-8 without control characters. */
  static @Nullable String plain(Bytes bytes) {
    String text = JsonOutput.textOf(bytes);
    return text == null || text.chars().anyMatch(Character::isISOControl) ? null : text;
  }

  static String base64(Bytes bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  /** Returns bytes as text, or else in Base64 after a prefix that says so. */
  static String payload(Bytes bytes) {
    String text = plain(bytes);
    return text == null || text.startsWith(BASE64) ? BASE64 + base64(bytes) : text;
  }
}
