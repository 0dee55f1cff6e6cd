package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Damage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the trees of one commit from the file, without LMDB, and reports their damage. Each tree
 * can be read once. Pages must not be reused meanwhile, so either a reader must pin the commit or
 * the store must have no writer. Not thread-safe.
 */
final class CommitReader {
  private final StorageFile file;
  private final MetaPage meta;
  private final Consumer<Damage> findings;
  private final BitSet seen = new BitSet();

  CommitReader(StorageFile file, MetaPage meta, Consumer<Damage> findings) {
    this.file = file;
    this.meta = meta;
    this.findings = findings;
  }

  /** Creates a reader that throws DAMAGED at the first finding. */
  CommitReader(StorageFile file, MetaPage meta) {
    this(
        file,
        meta,
        damage -> {
          throw KvException.notApplied(ErrorCode.DAMAGED, damage.description());
        });
  }

  /** Returns the tree of each table, by name. */
  Map<String, MetaPage.Tree> tables() {
    Map<String, MetaPage.Tree> tables = new TreeMap<>();
    TreeWalk walk = new TreeWalk(file, meta, meta.main(), seen, null, findings);
    TreeWalk.NodeReader<Map.Entry<String, MetaPage.Tree>> reader =
        (leaf, index) -> Map.entry(tableName(leaf, index), leaf.tree(index));
    for (var table = walk.next(reader); table != null; table = walk.next(reader)) {
      if (table.getValue().flags() != 0) {
        findings.accept(
            Damage.harmless(
                "table " + table.getKey() + " in " + file.path() + " has invalid flags"));
      }
      tables.put(table.getKey(), table.getValue());
    }
    return tables;
  }

  private static String tableName(Page leaf, int index) {
    String name = leaf.key(index).toUtf8();
    if (!Tables.NAME.matcher(name).matches()) {
      throw leaf.damaged("a table name is invalid");
    }
    return name;
  }

  /**
   * Throws DAMAGED unless the newest commit's list of tables is intact. No checksum covers a
   * table's name, but no commit renames a table, so the previous commit reveals a changed one.
   */
  static void checkTableList(StorageFile file, MetaPage newest) throws IOException {
    Map<String, MetaPage.Tree> current = new CommitReader(file, newest).tables();
    // After a power loss, the pages of the previous commit may have been reused.
    Map<String, MetaPage.Tree> previous =
        new CommitReader(file, MetaPage.of(file, newest.transaction() - 1), ignored -> {}).tables();
    List<String> added = nonEmptyOnlyIn(current, previous);
    List<String> removed = nonEmptyOnlyIn(previous, current);
    if (!added.isEmpty() && !removed.isEmpty()) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED,
          "a table name in %s is damaged: the last commit has %s where the previous one has %s"
              .formatted(file.path(), added, removed));
    }
  }

  private static List<String> nonEmptyOnlyIn(
      Map<String, MetaPage.Tree> tables, Map<String, MetaPage.Tree> others) {
    return tables.entrySet().stream()
        .filter(table -> table.getValue().entries() > 0 && !others.containsKey(table.getKey()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Checks all trees. Calls {@code checkCancelled} often, which can abort by throwing. */
  void checkAll(Runnable checkCancelled) {
    tables()
        .forEach((name, tree) ->
            check(new TreeWalk(file, meta, tree, seen, name, findings), checkCancelled));
    checkFreeList(checkCancelled);
  }

  void checkFreeList(Runnable checkCancelled) {
    check(
        new TreeWalk(
            file,
            meta,
            meta.freeList(),
            seen,
            null,
            damage -> findings.accept(Damage.harmless(damage.description()))),
        checkCancelled);
  }

  private static void check(TreeWalk walk, Runnable checkCancelled) {
    TreeWalk.NodeReader<Bytes> reader =
        (leaf, index) -> {
          if (!leaf.overflows(index)) {
            return leaf.value(index);
          }
          leaf.readOverflow(index, (page, part) -> walk.claim(page));
          return Bytes.EMPTY;
        };
    while (walk.next(reader) != null) {
      checkCancelled.run();
    }
  }

  /** Returns the readable entries of a table. A damaged key may be out of order. */
  Cursor scan(String table, MetaPage.Tree tree) {
    TreeWalk walk = new TreeWalk(file, meta, tree, seen, table, findings);
    return new Cursor() {
      private Map.@Nullable Entry<Bytes, Bytes> entry;

      @Override
      public boolean next() {
        entry = walk.next(CommitReader::entry);
        return entry != null;
      }

      @Override
      public Bytes key() {
        return Objects.requireNonNull(entry).getKey();
      }

      @Override
      public Bytes value() {
        return Objects.requireNonNull(entry).getValue();
      }

      @Override
      public void close() {}
    };
  }

  private static Map.Entry<Bytes, Bytes> entry(Page leaf, int index) {
    if (!leaf.overflows(index)) {
      return Map.entry(leaf.key(index), leaf.value(index));
    }
    ByteArrayOutputStream value = new ByteArrayOutputStream();
    leaf.readOverflow(index, (page, part) -> value.writeBytes(part.toByteArray()));
    return Map.entry(leaf.key(index), UnsafeBytes.wrap(value.toByteArray()));
  }
}
