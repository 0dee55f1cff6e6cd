package dev.quoin.kv.spi.consensus;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;

/**
 * The identity of a node or of a group's member: {@code n1#2} is the second incarnation of node n1.
 * A node that loses its disk returns as a new incarnation, because it could otherwise vote twice in
 * a term.
 *
 * <p>Within a group, {@code n1#2@57} is that node as a member with join number 57. A node that
 * leaves a group and rejoins it without its old state is thus a different member, and a replica
 * that missed its removal cannot obtain its vote.
 *
 * @param text 1 to {@value #MAX_BYTES} bytes of UTF-8
 */
public record NodeId(String text) {
  /** The maximum length of an id in UTF-8 bytes. */
  public static final int MAX_BYTES = 255;

  private static final char JOINED = '@';
  private static final int MAX_DIGITS = 18;

  /** Throws INVALID_ARGUMENT if the text is empty or too long. */
  public NodeId {
    int bytes = Bytes.utf8(text).length();
    if (bytes == 0 || bytes > MAX_BYTES) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "node id length: %s bytes (expected: 1 to %s)".formatted(bytes, MAX_BYTES));
    }
  }

  @Override
  public String toString() {
    return text;
  }

  /** Returns this node's id as a group member with the given nonzero join number. */
  public NodeId joined(long number) {
    return new NodeId(node().text + JOINED + number);
  }

  /** Returns this member's join number, or 0 for an initial member of its group. */
  public long joined() {
    int at = text.lastIndexOf(JOINED);
    int digits = text.length() - at - 1;
    if (at < 1 || digits < 1 || digits > MAX_DIGITS || text.charAt(at + 1) == '0') {
      return 0;
    }
    long number = 0;
    for (int i = at + 1; i < text.length(); i++) {
      int digit = text.charAt(i) - '0';
      if (digit < 0 || digit > 9) {
        return 0;
      }
      number = number * 10 + digit;
    }
    return number;
  }

  /** Returns this id without its join number. */
  public NodeId node() {
    return joined() == 0 ? this : new NodeId(text.substring(0, text.lastIndexOf(JOINED)));
  }

  /** Returns the node name, without incarnation or join number. */
  public String name() {
    int end = text.indexOf('#');
    return end < 0 ? node().text : text.substring(0, end);
  }
}
