package dev.quoin.kv.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.internal.Internal;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the keys of tables and queues among arbitrary keys, for the {@code kv} command. {@link
 * TableLayout} and {@link QueueLayout} define them.
 */
@Internal
public final class RecordKeys {
  /**
   * Matches a record store's tag, the first byte of an encoded string, and a name. The patterns see
   * one character per byte, and a zero byte ends the string.
   */
  private static final String TAG_AND_NAME = "\\{[^{}]+}\\x02" + Keys.NAME.pattern();

  private static final Pattern JOB =
      Pattern.compile(TAG_AND_NAME + QueueLayout.JOB_SUFFIXES + "\\x00");

  /** Matches a row, a list of indexes, a load's mark, or the beginning of a key of an index. */
  private static final Pattern OF_TABLE =
      Pattern.compile(
          "(?s)(%s)(?:\\x00.|(?:%s|/#load)\\x00\\z|/%s(?:#[a-z]+)?\\x00.)"
              .formatted(TAG_AND_NAME, TableLayout.LIST_SUFFIX, Keys.NAME.pattern()));

  private RecordKeys() {}

  /** Returns whether a key is that of a job's payload, its state or its entry in a due list. */
  public static boolean isOfJob(Bytes key) {
    return hasTag(key) && JOB.matcher(latin1(key)).lookingAt();
  }

  /**
   * Returns the table for which a key is a row, the list of indexes or a key of an index, or null.
   * An application's own keys can have the same form.
   */
  public static @Nullable TableKeys tableOf(Bytes key) {
    if (!hasTag(key)) {
      return null;
    }
    Matcher match = OF_TABLE.matcher(latin1(key));
    return match.lookingAt() ? new TableKeys(key.slice(0, match.end(1))) : null;
  }

  private static boolean hasTag(Bytes key) {
    return !key.isEmpty() && key.byteAt(0) == '{';
  }

  private static String latin1(Bytes key) {
    return new String(key.toByteArray(), StandardCharsets.ISO_8859_1);
  }
}
