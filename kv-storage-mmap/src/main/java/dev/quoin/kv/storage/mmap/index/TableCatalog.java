package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.storage.mmap.segment.Manifest;
import dev.quoin.kv.storage.mmap.segment.ManifestFile;
import dev.quoin.kv.storage.mmap.segment.SegmentSet;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The tables of an engine, by name and by ID. */
public final class TableCatalog {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");

  /** The largest table ID that fits in a record header. */
  private static final int MAX_ID = (1 << 24) - 1;

  private final SegmentSet segments;
  private final ManifestFile manifest;
  private final ReentrantLock lock = new ReentrantLock();
  private final ConcurrentHashMap<String, MmapTable> byName = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<Integer, MmapTable> byId = new ConcurrentHashMap<>();

  public TableCatalog(SegmentSet segments, ManifestFile manifest) {
    this.segments = segments;
    this.manifest = manifest;
    manifest.current().tables().forEach(this::add);
  }

  private MmapTable add(Manifest.TableEntry entry) {
    MmapTable table =
        new MmapTable(this, entry.id(), entry.name(), segments, manifest.current().seed());
    byId.put(entry.id(), table);
    byName.put(entry.name(), table);
    return table;
  }

  /** Returns the table with this name, creating it durably if it does not exist. */
  public MmapTable open(String name) {
    if (!NAME.matcher(name).matches()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "table name: '%s' (expected: 1 to 64 characters of A-Z a-z 0-9 . _ -)".formatted(name));
    }
    MmapTable known = byName.get(name);
    return known != null ? known : create(name);
  }

  private MmapTable create(String name) {
    lock.lock();
    try {
      MmapTable known = byName.get(name);
      if (known != null) {
        return known;
      }
      for (Manifest.TableEntry entry : manifest.current().tables()) {
        if (entry.name().equals(name)) {
          return add(entry); // an Error interrupted an earlier attempt
        }
      }
      int id = manifest.current().nextTable();
      if (id > MAX_ID) {
        throw KvException.notApplied(
            ErrorCode.NO_SPACE,
            "cannot create table ID " + id + "; IDs are never reused and the maximum is " + MAX_ID);
      }
      manifest.updateUnchecked(now -> now.withTable(name));
      return add(new Manifest.TableEntry(id, name));
    } finally {
      lock.unlock();
    }
  }

  /** Removes a table durably. Returns false if it was already dropped. */
  public boolean drop(MmapTable table) {
    lock.lock();
    try {
      if (table.isDropped()) {
        return false;
      }
      manifest.updateUnchecked(now -> now.withoutTable(table.id));
      table.drop();
      byName.remove(table.name());
      byId.remove(table.id);
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Casts {@code table}, throwing if it belongs to another engine or was dropped. */
  public MmapTable checked(Table table) {
    if (!(table instanceof MmapTable own) || own.engine != this) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "table " + table.name() + " belongs to a different engine");
    }
    own.checkNotDropped();
    return own;
  }

  public @Nullable MmapTable byId(int id) {
    return byId.get(id);
  }

  public Collection<MmapTable> all() {
    return List.copyOf(byId.values());
  }

  public Set<String> names() {
    return new TreeSet<>(byName.keySet());
  }

  /** Returns the number of keys in all tables. */
  public long entries() {
    long entries = 0;
    for (MmapTable table : byId.values()) {
      entries += table.index.entries();
    }
    return entries;
  }
}
