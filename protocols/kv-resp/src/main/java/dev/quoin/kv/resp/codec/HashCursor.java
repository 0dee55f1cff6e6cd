package dev.quoin.kv.resp.codec;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import java.util.Arrays;

/**
 * Walks over the fields of a stored {@link Hash}, and creates no object for those that it skips.
 */
final class HashCursor {
  private final byte[] array;
  private final int limit;

  /** The offsets of the current field's length, name and value, and of the next field. */
  private int start;

  private int name;
  private int nameEnd;
  private int value;
  private int end;

  /** Starts before the first field, given the part of a value that follows its format. */
  HashCursor(Bytes fields) {
    this.array = UnsafeBytes.array(fields);
    this.end = UnsafeBytes.offset(fields);
    this.limit = end + fields.length();
  }

  /** Moves to the next field. Throws {@link CommandException} if that is malformed. */
  boolean next() {
    if (end == limit) {
      return false;
    }
    start = end;
    name = skipBytes();
    nameEnd = end;
    value = skipBytes();
    return true;
  }

  /** Moves {@link #end} past a varint and that many bytes, and returns where those begin. */
  private int skipBytes() {
    int at = end;
    long length = 0;
    for (int shift = 0; shift < Integer.SIZE && at < limit; shift += 7) {
      byte next = array[at++];
      length |= (next & 0x7FL) << shift;
      if (next >= 0 && length <= limit - at) {
        end = at + (int) length;
        return at;
      } else if (next >= 0) {
        break;
      }
    }
    throw new CommandException("ERR malformed hash: a field or its value is truncated");
  }

  boolean isAt(Bytes field) {
    int from = UnsafeBytes.offset(field);
    int to = from + field.length();
    byte[] wanted = UnsafeBytes.array(field);
    // The fields of a large hash tend to differ only at their ends.
    return to - from == nameEnd - name
        && (from == to || array[nameEnd - 1] == wanted[to - 1])
        && Arrays.equals(array, name, nameEnd, wanted, from, to);
  }

  Bytes field() {
    return UnsafeBytes.wrap(array, name, nameEnd - name);
  }

  Bytes value() {
    return UnsafeBytes.wrap(array, value, end - value);
  }

  /**
   * Returns the number of bytes from the current field, with its length, to the end of the hash.
   */
  int bytesFromField() {
    return limit - start;
  }

  /** Returns the number of bytes after the current value. */
  int bytesAfterValue() {
    return limit - end;
  }
}
