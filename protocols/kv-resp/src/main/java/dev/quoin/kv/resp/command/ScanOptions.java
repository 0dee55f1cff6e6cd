package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.resp.codec.CommandException;
import dev.quoin.kv.resp.codec.Glob;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespErrors;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The arguments {@code cursor [MATCH pattern] [COUNT count] [TYPE type]} of SCAN and HSCAN.
 *
 * @param type the type in lower case, or null for any
 */
record ScanOptions(long cursor, @Nullable Glob pattern, long count, @Nullable String type) {
  static final String INVALID_CURSOR = "ERR invalid cursor";

  private static final long DEFAULT_COUNT = 10;

  /** Longer than the name of any type. */
  private static final int MAX_TYPE_BYTES = 16;

  /** Parses the arguments from the cursor at {@code first}, or throws {@link CommandException}. */
  static ScanOptions parse(RespArguments arguments, int first, boolean allowsType) {
    Long cursor = arguments.number(first);
    if (cursor == null || cursor < 0) {
      throw new CommandException(INVALID_CURSOR);
    }
    Glob pattern = null;
    long count = DEFAULT_COUNT;
    String type = null;
    for (int i = first + 1; i < arguments.count(); i += 2) {
      boolean hasValue = i + 1 < arguments.count();
      if (hasValue && arguments.is(i, "MATCH")) {
        pattern = new Glob(arguments.bytes(i + 1));
      } else if (hasValue && arguments.is(i, "COUNT") && arguments.integer(i + 1) > 0) {
        count = arguments.integer(i + 1);
      } else if (hasValue && allowsType && arguments.is(i, "TYPE")) {
        type = arguments.text(i + 1, MAX_TYPE_BYTES).toLowerCase(Locale.ROOT);
      } else {
        throw new CommandException(RespErrors.SYNTAX);
      }
    }
    return new ScanOptions(cursor, pattern, count, type);
  }

  boolean matches(Bytes name) {
    return pattern == null || pattern.matches(name);
  }
}
