package dev.quoin.kv.cli.recordstore;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.internal.text.Escapes;
import dev.quoin.kv.internal.text.Utf8;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Makes stored text safe to print. Users of an application often choose a job's contents. */
final class Printable {
  private static final String BASE64 = "base64:";

  private static final Pattern ESCAPES = Pattern.compile("(\\\\x[0-9a-f]{2})++");

  private Printable() {}

  /** Reverses {@link Escapes#of(String)}. */
  static String unescape(String printed) {
    return ESCAPES
        .matcher(printed)
        .replaceAll(escapes ->
            Matcher.quoteReplacement(
                new String(HexFormat.of().withPrefix("\\x").parseHex(escapes.group()), UTF_8)));
  }

  /** Returns bytes as text, or null unless they are UTF-8 without control characters. */
  static @Nullable String plain(Bytes bytes) {
    String text = Utf8.decode(bytes);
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
