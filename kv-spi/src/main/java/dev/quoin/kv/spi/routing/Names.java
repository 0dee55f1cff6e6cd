package dev.quoin.kv.spi.routing;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.util.regex.Pattern;

/** Validates the names of keyspaces, pools, nodes and transports, which share one syntax. */
public final class Names {
  private static final Pattern FORM = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9._-]{0,63}");

  private Names() {}

  /**
   * Throws {@code INVALID_ARGUMENT} unless the name has 1 to 64 characters from {@code A-Z a-z 0-9
   * . _ -} and does not start with a dot or a hyphen.
   *
   * @param what the kind of name, such as "keyspace", for the error message
   */
  public static void check(String what, String name) {
    if (!FORM.matcher(name).matches()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "%s: \"%s\" (expected: 1 to 64 characters of A-Z a-z 0-9 . _ -, not beginning with . or -)"
              .formatted(what, name));
    }
  }
}
