package dev.quoin.kv.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.internal.text.Escapes;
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

  private static final Pattern ROW_OR_LIST =
      Pattern.compile("(?s)(" + TAG_AND_NAME + ")(?:\\x00.+|" + TableLayout.LIST_SUFFIX + "\\x00)");

  private static final Pattern INDEX_KEY = Pattern.compile("(" + TAG_AND_NAME + ")/");

  private static final Bytes LIST_END = Bytes.utf8(TableLayout.LIST_SUFFIX + "\0");

  private RecordKeys() {}

  /** Returns whether a key is that of a job's payload, its state or its entry in a due list. */
  public static boolean isOfJob(Bytes key) {
    return hasTag(key) && JOB.matcher(latin1(key)).lookingAt();
  }

  /**
   * Returns the key of a table's list of indexes, given the key of one of its rows or of that list.
   * Returns null for any other key.
   */
  public static @Nullable Bytes listKeyOf(Bytes key) {
    if (!hasTag(key)) {
      return null;
    }
    Matcher match = ROW_OR_LIST.matcher(latin1(key));
    return match.matches() ? key.slice(0, match.end(1)).concat(LIST_END) : null;
  }

  /** Like {@link #listKeyOf}, given one of the {@linkplain #indexKeysOf keys of its indexes}. */
  public static @Nullable Bytes listKeyOfIndexKey(Bytes key) {
    if (!hasTag(key)) {
      return null;
    }
    Matcher match = INDEX_KEY.matcher(latin1(key));
    return match.lookingAt() ? key.slice(0, match.end(1)).concat(LIST_END) : null;
  }

  /** Returns the range of a table's rows, given the key of its list. */
  public static KeyRange rowsOf(Bytes listKey) {
    return Keys.under(nameOf(listKey).concat(Bytes.utf8("\0")));
  }

  /** Returns the range of all keys of a table's indexes, given the key of its list. */
  public static KeyRange indexKeysOf(Bytes listKey) {
    return KeyRange.prefix(nameOf(listKey).concat(Bytes.utf8("/")));
  }

  private static Bytes nameOf(Bytes listKey) {
    return listKey.slice(0, listKey.length() - LIST_END.length());
  }

  /** Returns whether a table's list has an index that is not dropped. */
  public static boolean hasIndex(Bytes list) {
    return IndexList.hasIndex(list);
  }

  /** Returns a text such as {@code table orders of shop} for the key of a list. */
  public static String describeTable(Bytes listKey) {
    String name = nameOf(listKey).toUtf8();
    int endOfTag = name.indexOf('}');
    return "table "
        + name.substring(endOfTag + 2)
        + " of "
        + Escapes.of(name.substring(1, endOfTag));
  }

  private static boolean hasTag(Bytes key) {
    return !key.isEmpty() && key.byteAt(0) == '{';
  }

  private static String latin1(Bytes key) {
    return new String(key.toByteArray(), StandardCharsets.ISO_8859_1);
  }
}
