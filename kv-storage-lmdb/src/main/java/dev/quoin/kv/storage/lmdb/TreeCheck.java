package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.storage.lmdb.MetaPage.Tree;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks the structure of all B+ trees of one commit, as far as possible without checksums. Each
 * page must lie within the file, carry its own page number and be referenced only once. Its nodes
 * must lie within the page, and its keys must be sorted and within the parent's bounds. Each tree
 * must have the recorded number of entries.
 *
 * <p>The check reads the file instead of the map, because a native call on a damaged page can crash
 * the process. The pages must not be reused during the check, so either a reader must pin the
 * commit or the store must not be open. The layout is that of {@code MDB_page} and {@code MDB_node}
 * in LMDB 0.9 ({@code mdb.c}).
 */
final class TreeCheck {
  private static final int BRANCH = 0x01;
  private static final int LEAF = 0x02;
  private static final int OVERFLOW = 0x04;
  private static final int PAGE_HEADER = 16;
  private static final int NODE_HEADER = 8;

  /** Node flag: the value is stored on overflow pages. */
  private static final int OVERFLOW_VALUE = 0x01;

  /** Node flag: the value describes a tree. */
  private static final int SUBTREE = 0x02;

  private static final int MAX_DEPTH = 32;
  private static final int CHUNK_BYTES = 256 << 10;

  private final StorageFile file;
  private final MetaPage meta;
  private final long fileBytes;
  private final Runnable checkCancelled;
  private final BitSet seen = new BitSet();
  private final ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);

  /**
   * Creates a check of the commit that {@code meta} describes.
   *
   * @param checkCancelled called periodically; it can abort the check by throwing
   */
  TreeCheck(StorageFile file, MetaPage meta, Runnable checkCancelled) throws IOException {
    this.file = file;
    this.meta = meta;
    this.fileBytes = file.size();
    this.checkCancelled = checkCancelled;
  }

  /**
   * Checks all trees.
   *
   * @throws KvException DAMAGED, naming the first invalid page
   */
  void run() throws IOException {
    walk(meta.freeList(), false, "free list");
    walk(meta.main(), true, "table names");
  }

  private void walk(Tree tree, boolean isMain, String name) throws IOException {
    long entries = tree.root() == -1 ? 0 : walk(tree.root(), new Walk(isMain, name), null, null, 1);
    if (entries != tree.entries()) {
      throw damaged(
          tree.root(),
          "the tree for %s has %s entries instead of %s".formatted(name, entries, tree.entries()));
    }
  }

  /** The tree being walked. The free list has integer keys, which are not sorted bytewise. */
  private record Walk(boolean isMain, String name) {
    boolean hasByteKeys() {
      return !name.equals("free list");
    }
  }

  private long walk(long number, Walk walk, @Nullable Bytes from, @Nullable Bytes to, int depth)
      throws IOException {
    checkCancelled.run();
    if (depth > MAX_DEPTH) {
      throw damaged(number, "the tree is deeper than " + MAX_DEPTH + " levels");
    }
    ByteBuffer page = readPage(number);
    int flags = page.getShort(10);
    int lower = Short.toUnsignedInt(page.getShort(12));
    int upper = Short.toUnsignedInt(page.getShort(14));
    boolean isBranch = (flags & BRANCH) != 0;
    if (isBranch == ((flags & LEAF) != 0)
        || lower < PAGE_HEADER
        || lower > upper
        || upper > meta.pageBytes()) {
      throw damaged(number, "the page type or free-space bounds are invalid");
    }
    int nodes = (lower - PAGE_HEADER) / 2;
    if (nodes == 0) {
      throw damaged(number, "the page has no nodes");
    }
    return isBranch
        ? walkBranch(number, page, nodes, walk, from, to, depth)
        : walkLeaf(number, page, nodes, walk, from, to);
  }

  private long walkBranch(
      long number,
      ByteBuffer page,
      int nodes,
      Walk walk,
      @Nullable Bytes from,
      @Nullable Bytes to,
      int depth)
      throws IOException {
    long entries = 0;
    Bytes low = from;
    for (int i = 0; i < nodes; i++) {
      int node = nodeAt(number, page, i);
      Bytes high = i + 1 < nodes ? keyAt(number, page, nodeAt(number, page, i + 1)) : to;
      if (low != null && high != null && walk.hasByteKeys() && low.compareTo(high) >= 0) {
        throw damaged(number, "the keys of the branch page are out of order");
      }
      long child =
          Short.toUnsignedLong(page.getShort(node))
              | Short.toUnsignedLong(page.getShort(node + 2)) << 16
              | Short.toUnsignedLong(page.getShort(node + 4)) << 32;
      entries += walk(child, walk, low, high, depth + 1);
      low = high;
    }
    return entries;
  }

  private long walkLeaf(
      long number, ByteBuffer page, int nodes, Walk walk, @Nullable Bytes from, @Nullable Bytes to)
      throws IOException {
    Bytes before = null;
    for (int i = 0; i < nodes; i++) {
      int node = nodeAt(number, page, i);
      Bytes key = keyAt(number, page, node);
      if (walk.hasByteKeys()
          && ((before != null && key.compareTo(before) <= 0)
              || (from != null && key.compareTo(from) < 0)
              || (to != null && key.compareTo(to) >= 0))) {
        throw damaged(number, "the keys of the leaf page are out of order");
      }
      before = key;
      checkValue(number, page, node, key, walk);
    }
    return nodes;
  }

  private void checkValue(long number, ByteBuffer page, int node, Bytes key, Walk walk)
      throws IOException {
    long size =
        Short.toUnsignedLong(page.getShort(node))
            | Short.toUnsignedLong(page.getShort(node + 2)) << 16;
    int flags = page.getShort(node + 4);
    int data = node + NODE_HEADER + key.length();
    boolean onOverflowPages = (flags & OVERFLOW_VALUE) != 0;
    if (data + (onOverflowPages ? Long.BYTES : size) > meta.pageBytes()) {
      throw damaged(number, "a value extends beyond the end of the page");
    }
    if (onOverflowPages) {
      readOverflow(page.getLong(data), size);
    } else if (walk.isMain()) {
      if ((flags & SUBTREE) == 0 || size != Tree.BYTES) {
        throw damaged(number, "a table entry is not a valid tree descriptor");
      }
      walk(Tree.at(page, data), false, "table " + key.toUtf8());
    }
  }

  private int nodeAt(long number, ByteBuffer page, int index) {
    int node = Short.toUnsignedInt(page.getShort(PAGE_HEADER + 2 * index));
    if (node < PAGE_HEADER || node + NODE_HEADER > meta.pageBytes()) {
      throw damaged(number, "a node lies outside the page");
    }
    return node;
  }

  private Bytes keyAt(long number, ByteBuffer page, int node) {
    int length = Short.toUnsignedInt(page.getShort(node + 6));
    if (node + NODE_HEADER + length > meta.pageBytes()) {
      throw damaged(number, "a key extends beyond the end of the page");
    }
    return UnsafeBytes.wrap(page.array(), page.arrayOffset() + node + NODE_HEADER, length);
  }

  private void readOverflow(long number, long size) throws IOException {
    long pages = (PAGE_HEADER + size + meta.pageBytes() - 1) / meta.pageBytes();
    ByteBuffer first = readPage(number);
    if ((first.getShort(10) & OVERFLOW) == 0 || Integer.toUnsignedLong(first.getInt(12)) < pages) {
      throw damaged(number, "the page does not start a run of " + pages + " overflow pages");
    }
    for (long i = 1; i < pages; i++) {
      claim(number + i);
    }
    long end = number * meta.pageBytes() + PAGE_HEADER + size;
    for (long at = number * meta.pageBytes(); at < end; at += CHUNK_BYTES) {
      checkCancelled.run();
      chunk.clear().limit((int) Math.min(CHUNK_BYTES, end - at));
      file.read(chunk, at);
    }
  }

  private ByteBuffer readPage(long number) throws IOException {
    claim(number);
    ByteBuffer page = ByteBuffer.allocate(meta.pageBytes()).order(ByteOrder.LITTLE_ENDIAN);
    file.read(page, number * meta.pageBytes());
    if (page.getLong(0) != number) {
      throw damaged(number, "the page header has the wrong page number " + page.getLong(0));
    }
    return page;
  }

  private void claim(long number) {
    if (number < 2 || number > meta.lastPage() || number > Integer.MAX_VALUE) {
      throw damaged(
          number, "the page number is out of range (expected: 2 to " + meta.lastPage() + ")");
    }
    if ((number + 1) * meta.pageBytes() > fileBytes) {
      throw damaged(number, "the file is truncated at " + fileBytes + " bytes");
    }
    if (seen.get((int) number)) {
      throw damaged(number, "the page is referenced twice");
    }
    seen.set((int) number);
  }

  private KvException damaged(long number, String problem) {
    return KvException.notApplied(
        ErrorCode.DAMAGED,
        "%s is damaged at page %s (offset %s): %s"
            .formatted(file.path(), number, number * meta.pageBytes(), problem));
  }
}
