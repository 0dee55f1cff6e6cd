package dev.quoin.kv.spi.internal;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Keeps a user's text on one line of a log or of an exception's message. */
public final class Printable {
  private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}]");

  private Printable() {}

  /** Returns an object's text, with a Unicode escape for each control character or line end. */
  public static String of(@Nullable Object value) {
    return CONTROL
        .matcher(String.valueOf(value))
        .replaceAll(
            found -> Matcher.quoteReplacement("\\u%04x".formatted((int) found.group().charAt(0))));
  }
}
