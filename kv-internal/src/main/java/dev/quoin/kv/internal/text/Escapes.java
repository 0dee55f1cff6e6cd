package dev.quoin.kv.internal.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.kv.Bytes;
import java.nio.charset.Charset;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Shows a user's text in a log or on a terminal, so that it cannot imitate a line or send a
 * command. An unsafe character appears as its bytes in UTF-8, as in {@code \x1b}.
 */
public final class Escapes {
  /**
   * Control characters, line separators, and format characters such as those that reverse the text.
   * The two joiners are safe, and ordinary words and emoji need them.
   */
  public static final Pattern UNSAFE =
      Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}&&[^\\u200c\\u200d]]");

  private static final Pattern NOT_ASCII = Pattern.compile("\\P{ASCII}");
  private static final HexFormat HEX = HexFormat.of().withPrefix("\\x");

  private Escapes() {}

  /** Escapes the {@link #UNSAFE} characters, which include line feeds and tabs. */
  public static String of(String text) {
    return replace(text, UNSAFE, UTF_8);
  }

  /** Escapes what {@code unsafe} matches. If the bytes are not text, also all beyond ASCII. */
  public static String of(Bytes bytes, Pattern unsafe) {
    String text = Utf8.decode(bytes);
    return text != null
        ? replace(text, unsafe, UTF_8)
        : replace(
            replace(new String(bytes.toByteArray(), ISO_8859_1), NOT_ASCII, ISO_8859_1),
            unsafe,
            UTF_8);
  }

  private static String replace(String text, Pattern unsafe, Charset charset) {
    return unsafe
        .matcher(text)
        .replaceAll(
            found -> Matcher.quoteReplacement(HEX.formatHex(found.group().getBytes(charset))));
  }
}
