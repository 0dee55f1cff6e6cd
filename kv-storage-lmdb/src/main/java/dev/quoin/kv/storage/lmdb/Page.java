package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.BiConsumer;

/**
 * A copy of one page, read from the file instead of the map, because a native call on a damaged
 * page can crash the process. The layout is that of {@code MDB_page} and {@code MDB_node} in LMDB
 * 0.9 ({@code mdb.c}). Methods throw DAMAGED if the fields that they read are invalid.
 */
final class Page {
  static final int HEADER_BYTES = 16;

  private static final int NODE_HEADER_BYTES = 8;
  private static final int BRANCH = 0x01;
  private static final int LEAF = 0x02;
  private static final int OVERFLOW = 0x04;

  /** Node flag: the value is stored on overflow pages. */
  private static final int OVERFLOW_VALUE = 0x01;

  /** Node flag: the value describes a tree. */
  private static final int SUBTREE = 0x02;

  private final StorageFile file;
  private final MetaPage meta;
  private final long number;
  private final ByteBuffer content;

  /** Reads a page of the commit that {@code meta} describes. */
  Page(StorageFile file, MetaPage meta, long number) {
    this.file = file;
    this.meta = meta;
    this.number = number;
    if (number < 2 || number > meta.lastPage() || number > Integer.MAX_VALUE) {
      throw damaged("the page number is out of range (expected: 2 to " + meta.lastPage() + ")");
    }
    this.content = ByteBuffer.allocate(meta.pageBytes()).order(ByteOrder.LITTLE_ENDIAN);
    try {
      if (file.read(content, number * meta.pageBytes()) < meta.pageBytes()) {
        throw damaged("the file is truncated at " + file.size() + " bytes");
      }
    } catch (IOException e) {
      throw KvException.notApplied(
          ErrorCode.IO_ERROR, "cannot read page " + number + " of " + file.path() + ": " + e, e);
    }
  }

  int number() {
    return (int) number;
  }

  boolean hasOwnNumber() {
    return content.getLong(0) == number;
  }

  boolean isBranch() {
    return (unsigned(10) & BRANCH) != 0;
  }

  /** Returns the number of nodes in a branch or leaf page. */
  int nodes() {
    int lower = unsigned(12);
    int upper = unsigned(14);
    if (isBranch() == ((unsigned(10) & LEAF) != 0)
        || lower < HEADER_BYTES + 2
        || lower > upper
        || upper > meta.pageBytes()) {
      throw damaged("the page type or free-space bounds are invalid");
    }
    return (lower - HEADER_BYTES) / 2;
  }

  /**
   * Returns the space that an entry takes in a leaf: its slot and its node, padded to even size.
   */
  static int entryBytes(Bytes key, Bytes value) {
    return 2 + ((NODE_HEADER_BYTES + key.length() + value.length() + 1) & ~1);
  }

  Bytes key(int index) {
    int node = node(index);
    return slice(node + NODE_HEADER_BYTES, unsigned(node + 6));
  }

  Page child(int index) {
    return new Page(file, meta, content.getLong(node(index)) & 0xffff_ffff_ffffL);
  }

  boolean overflows(int index) {
    return (nodeFlags(index) & OVERFLOW_VALUE) != 0;
  }

  /** Returns a value that does not overflow. */
  Bytes value(int index) {
    if (nodeFlags(index) != 0) {
      throw damaged("a node has invalid flags");
    }
    return slice(valueOffset(index), valueBytes(index));
  }

  /** Returns the table that a node of the main tree describes. */
  MetaPage.Tree tree(int index) {
    if (nodeFlags(index) != SUBTREE || valueBytes(index) != MetaPage.Tree.BYTES) {
      throw damaged("a table entry is not a valid tree descriptor");
    }
    return MetaPage.Tree.at(content, checked(valueOffset(index), MetaPage.Tree.BYTES));
  }

  /** Reads an overflowing value, passing each of its pages and that page's part to {@code sink}. */
  void readOverflow(int index, BiConsumer<Page, Bytes> sink) {
    long end = HEADER_BYTES + valueBytes(index);
    long pages = Math.ceilDiv(end, meta.pageBytes());
    Page first = new Page(file, meta, content.getLong(checked(valueOffset(index), Long.BYTES)));
    if (nodeFlags(index) != OVERFLOW_VALUE
        || !first.hasOwnNumber()
        || (first.unsigned(10) & OVERFLOW) == 0
        || first.content.getInt(12) < pages) {
      throw first.damaged("the page does not start a run of " + pages + " overflow pages");
    }
    for (long i = 0; i < pages; i++) {
      Page page = i == 0 ? first : new Page(file, meta, first.number + i);
      int from = i == 0 ? HEADER_BYTES : 0;
      sink.accept(
          page, page.slice(from, Math.min(meta.pageBytes(), end - i * meta.pageBytes()) - from));
    }
  }

  String describe(String problem) {
    return "%s is damaged at page %s (offset %s): %s"
        .formatted(file.path(), number, number * meta.pageBytes(), problem);
  }

  KvException damaged(String problem) {
    return KvException.notApplied(ErrorCode.DAMAGED, describe(problem));
  }

  private int node(int index) {
    return checked(unsigned(HEADER_BYTES + 2 * index), NODE_HEADER_BYTES);
  }

  private int nodeFlags(int index) {
    return unsigned(node(index) + 4);
  }

  private int valueOffset(int index) {
    return node(index) + NODE_HEADER_BYTES + unsigned(node(index) + 6);
  }

  private long valueBytes(int index) {
    return Integer.toUnsignedLong(content.getInt(node(index)));
  }

  private Bytes slice(int offset, long length) {
    return UnsafeBytes.wrap(
        content.array(), content.arrayOffset() + checked(offset, length), (int) length);
  }

  private int checked(int offset, long length) {
    if (offset + length > meta.pageBytes()) {
      throw damaged("a node extends beyond the end of the page");
    }
    return offset;
  }

  private int unsigned(int offset) {
    return Short.toUnsignedInt(content.getShort(offset));
  }
}
