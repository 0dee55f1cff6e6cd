package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * One of the two meta pages at the start of the data file, each of which describes a committed
 * state. The layout is {@code MDB_meta} of LMDB 0.9 on a 64-bit little-endian machine. Transaction
 * n writes meta page n mod 2.
 *
 * @param pageBytes the page size
 * @param freeList the tree of free pages
 * @param main the tree that maps table names to their trees
 * @param lastPage the highest page number ever used
 * @param transaction the ID of the transaction that wrote this page
 */
record MetaPage(int pageBytes, Tree freeList, Tree main, long lastPage, long transaction) {
  /**
   * The descriptor of a B+ tree ({@code MDB_db}).
   *
   * @param flags the options of the tree, of which tables use none
   * @param entries the recorded number of entries
   * @param root the root page number, or -1 if the tree is empty
   */
  record Tree(int flags, long entries, long root) {
    static final int BYTES = 48;

    private static final int INTEGER_KEYS = 0x08;

    /** Returns whether keys are sorted as integers, as in the free list, and not bytewise. */
    boolean hasIntegerKeys() {
      return (flags & INTEGER_KEYS) != 0;
    }

    static Tree at(ByteBuffer page, int offset) {
      return new Tree(
          page.getShort(offset + 4), page.getLong(offset + 32), page.getLong(offset + 40));
    }
  }

  static final int META_FLAG = 0x08;

  private static final int MAGIC = 0xBEEFC0DE;
  private static final int VERSION = 1;
  private static final int BYTES = 152;
  private static final int MIN_PAGE_BYTES = 512;
  private static final int MAX_PAGE_BYTES = 64 << 10;

  /**
   * Reads the newer of the two meta pages.
   *
   * @throws KvException DAMAGED if either is invalid
   */
  static MetaPage newest(StorageFile file) throws IOException {
    MetaPage first = read(file, 0);
    MetaPage second = read(file, first.pageBytes);
    long distance = Math.abs(first.transaction - second.transaction);
    if (distance != 1 && !(distance == 0 && first.transaction == 0)) {
      throw damaged(file, 0, "the two transaction IDs are not consecutive");
    }
    return second.transaction > first.transaction ? second : first;
  }

  /** Returns the meta pages that are valid by themselves, the newest first. */
  static List<MetaPage> readable(StorageFile file) throws IOException {
    List<MetaPage> found = new ArrayList<>();
    // The page size is unknown if the first page is damaged, so try every one.
    for (int at = 0;
        at <= MAX_PAGE_BYTES && found.size() < 2;
        at = Math.max(MIN_PAGE_BYTES, 2 * at)) {
      try {
        found.add(read(file, at));
      } catch (KvException e) {
        // No valid meta page starts here.
      }
    }
    found.sort(Comparator.comparingLong(MetaPage::transaction).reversed());
    return found;
  }

  /** Reads the meta page of the given transaction, or else of the latest earlier one. */
  static MetaPage of(StorageFile file, long transaction) throws IOException {
    MetaPage first = read(file, 0);
    MetaPage second = read(file, first.pageBytes);
    boolean secondIsNewer = second.transaction > first.transaction;
    MetaPage newer = secondIsNewer ? second : first;
    return newer.transaction <= transaction ? newer : secondIsNewer ? first : second;
  }

  private static MetaPage read(StorageFile file, long position) throws IOException {
    ByteBuffer page = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
    int count = file.read(page, position);
    if (count < BYTES) {
      throw damaged(file, position, "the file is truncated at " + (position + count) + " bytes");
    }
    int pageBytes = page.getInt(40);
    if ((page.getShort(10) & META_FLAG) == 0 || page.getInt(16) != MAGIC) {
      throw damaged(file, position, "the meta page flag or magic number is missing");
    }
    if (page.getInt(20) != VERSION) {
      // A release with another version would also change the directory's marker.
      throw damaged(
          file,
          position,
          "LMDB format version: %s (expected: %s)".formatted(page.getInt(20), VERSION));
    }
    if (pageBytes < MIN_PAGE_BYTES
        || pageBytes > MAX_PAGE_BYTES
        || Integer.bitCount(pageBytes) != 1
        || page.getLong(136) < 1
        || page.getLong(136) > Integer.MAX_VALUE) {
      throw damaged(file, position, "the page size or last page number is invalid");
    }
    return new MetaPage(
        pageBytes, Tree.at(page, 40), Tree.at(page, 88), page.getLong(136), page.getLong(144));
  }

  private static KvException damaged(StorageFile file, long position, String problem) {
    return KvException.notApplied(
        ErrorCode.DAMAGED,
        "damaged meta page in " + file.path() + " at offset " + position + ": " + problem);
  }

  /** Returns the file size needed to hold all pages. */
  long fileBytes() {
    return (lastPage + 1) * pageBytes;
  }
}
