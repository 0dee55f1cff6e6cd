package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.storage.rocks.RocksOptions.Compression;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.BuiltinComparator;
import org.rocksdb.ChecksumType;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.ConfigOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.DbPath;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WALRecoveryMode;

/**
 * An open RocksDB database and its options. Every RocksDB option that differs from the default is
 * set in this class or in {@link MemtableFilters}.
 *
 * <p>No Java listener, logger or comparator is registered, because a RocksDB thread that calls into
 * an exiting JVM blocks forever, while the JVM waits for that thread.
 *
 * @param db the database
 * @param handles the column families that existed at opening, including the unused default one
 * @param filters the source of the options for new column families
 * @param disk the state of the disk at opening
 * @param natives the owner of the database and its options
 */
record RocksDatabase(
    RocksDB db,
    List<ColumnFamilyHandle> handles,
    MemtableFilters filters,
    InitialDiskState disk,
    NativeObjects natives) {
  private static final int SKIPPED_KEYS_PER_FLUSH = 1_000;

  /** The table format of RocksDB 8.6 and later. Older formats use more memory and check less. */
  private static final int TABLE_FORMAT = 6;

  /**
   * If keys share long prefixes, a file's index takes tens of MiB. In one piece, it would not fit
   * into a shard of the cache, and each get would read all of it.
   */
  private static final int INDEX_PARTITION_BYTES = 256 << 10;

  private static final int ARENA_BLOCK_BYTES = 128 << 10;

  /** Enough to replay a log of the smallest entries without a flush. */
  private static final int MEMTABLE_BYTES_PER_LOG_BYTE = 4;

  /**
   * Opens the database, or creates it if {@code fresh}.
   *
   * @param manifestToPatch the manifest for a {@link PatchedCopy}, or null to read the store itself
   */
  static RocksDatabase open(
      RocksOptions options,
      boolean fresh,
      RocksResources resources,
      InitialDiskState disk,
      WriteAheadLogs logs,
      @Nullable Path manifestToPatch)
      throws RocksDBException, IOException {
    NativeObjects natives = new NativeObjects();
    boolean opened = false;
    try {
      ColumnFamilyOptions tables = tableOptions(options, resources, disk, natives);
      MemtableFilters filters =
          natives.own(new MemtableFilters(options, resources, tables, natives));
      DBOptions database = databaseOptions(options, fresh, resources, disk, natives);
      if (!logs.damage().isEmpty()) {
        database.setWalRecoveryMode(WALRecoveryMode.SkipAnyCorruptedRecords);
      } else if (options.readOnly() && logs.needRepair()) {
        database.setWalFilter(natives.own(new ReplayFilter(logs)));
      }
      String path = options.directory().toString();
      if (manifestToPatch != null) {
        PatchedCopy copy = natives.own(new PatchedCopy(options.platform().files()));
        copy.addManifest(manifestToPatch);
        copy.addLogs(logs);
        database.setDbPaths(List.of(new DbPath(options.directory(), Long.MAX_VALUE)));
        path = copy.directory().toString();
      }
      List<ColumnFamilyDescriptor> families = new ArrayList<>();
      for (byte[] name : fresh ? List.of(RocksDB.DEFAULT_COLUMN_FAMILY) : families(path)) {
        boolean unused = Arrays.equals(name, RocksDB.DEFAULT_COLUMN_FAMILY);
        String family = new String(name, StandardCharsets.US_ASCII);
        families.add(
            new ColumnFamilyDescriptor(name, unused ? tables : filters.optionsFor(family)));
      }
      List<ColumnFamilyHandle> handles = new ArrayList<>();
      RocksDB db =
          natives.own(
              options.readOnly()
                  ? RocksDB.openReadOnly(database, path, families, handles)
                  : RocksDB.open(database, path, families, handles));
      opened = true;
      return new RocksDatabase(db, handles, filters, disk, natives);
    } finally {
      if (!opened) {
        natives.close();
      }
    }
  }

  /**
   * Returns the column family names. If RocksDB cannot read them, it returns an empty list without
   * an error; opening the database then reports the cause.
   */
  private static List<byte[]> families(String path) throws RocksDBException {
    try (Options options = new Options()) {
      List<byte[]> names = RocksDB.listColumnFamilies(options, path);
      return names.isEmpty() ? List.of(RocksDB.DEFAULT_COLUMN_FAMILY) : names;
    }
  }

  private static DBOptions databaseOptions(
      RocksOptions options,
      boolean fresh,
      RocksResources resources,
      InitialDiskState disk,
      NativeObjects natives) {
    DBOptions database = natives.own(new DBOptions());
    if (!disk.isTooFullToFlushLogs()) {
      // Not on a nearly full disk: the shared memtable budget would force a flush of the replayed
      // logs.
      resources.applyTo(database);
    }
    return database
        // A database that has disappeared is damaged; do not replace it with an empty one.
        .setCreateIfMissing(fresh)
        .setErrorIfExists(fresh)
        .setParanoidChecks(options.findings() == null)
        // Stop replay where LogRepair ended the log.
        .setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery)
        .setAvoidFlushDuringRecovery(disk.isTooFullToFlushLogs())
        // On a nearly full disk, preallocating logs would take space that other files need.
        .setAllowFAllocate(disk.hasAmpleSpace())
        // Never resume automatically after an error, except a full disk; see WriteHealth.
        .setMaxBgErrorResumeCount(0)
        // Without a write-ahead log, tables stay consistent only if flushed together.
        .setAtomicFlush(options.externalLog())
        // RocksDB would mistake the empty write of ResumeCheck for data that is in no log.
        .setAvoidFlushDuringShutdown(!options.externalLog())
        .setMaxTotalWalSize(disk.shape(options).logBytes() + disk.keptLogBytes())
        .setMaxBackgroundJobs(options.backgroundJobs())
        .setMaxOpenFiles(options.maxOpenFiles())
        // Delete obsolete files in the background, not on the thread of their last reader.
        .setAvoidUnnecessaryBlockingIO(true)
        .setBytesPerSync(1 << 20)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setKeepLogFileNum(4)
        .setMaxLogFileSize(disk.shape(options).unitBytes() / 16)
        // The manifest records every flush and compaction, by default up to 1 GiB.
        .setMaxManifestFileSize(disk.shape(options).unitBytes() / 4)
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0);
  }

  private static ColumnFamilyOptions tableOptions(
      RocksOptions options,
      RocksResources resources,
      InitialDiskState disk,
      NativeObjects natives) {
    BlockBasedTableConfig format =
        new BlockBasedTableConfig()
            .setFormatVersion(TABLE_FORMAT)
            .setChecksumType(ChecksumType.kXXH3)
            .setBlockSize(options.blockBytes())
            .setIndexType(IndexType.kTwoLevelIndexSearch)
            .setMetadataBlockSize(INDEX_PARTITION_BYTES)
            .setBlockCache(resources.cache())
            // Keep indexes and filters in the cache, so that memory use is bounded.
            .setCacheIndexAndFilterBlocks(true)
            .setCacheIndexAndFilterBlocksWithHighPriority(true)
            .setPinL0FilterAndIndexBlocksInCache(true)
            .setPinTopLevelIndexAndFilter(true)
            .setOptimizeFiltersForMemory(true);
    if (options.bloomBitsPerKey() > 0) {
      format.setFilterPolicy(natives.own(new BloomFilter(options.bloomBitsPerKey(), false)));
      // The filters of a large store exceed a reduced cache, so a get reads only a part of one.
      format.setPartitionFilters(resources.isReduced());
    }
    CompressionType compression =
        options.compression() == Compression.LZ4
            ? CompressionType.LZ4_COMPRESSION
            : CompressionType.NO_COMPRESSION;
    // A lock or a queue scans past its own deleted keys at each use, and only a flush lets RocksDB
    // drop those. The option has no setter, and RocksDB before 10.2 does not know it.
    Properties flushes = new Properties();
    flushes.setProperty("memtable_op_scan_flush_trigger", Integer.toString(SKIPPED_KEYS_PER_FLUSH));
    ColumnFamilyOptions table;
    try (ConfigOptions parsing = new ConfigOptions().setIgnoreUnknownOptions(true)) {
      table = natives.own(ColumnFamilyOptions.getColumnFamilyOptionsFromProps(parsing, flushes));
    }
    disk.shape(options).applyTo(table);
    return table
        .setComparator(BuiltinComparator.BYTEWISE_COMPARATOR)
        .setTableFormatConfig(format)
        .setCompressionType(compression)
        .setBottommostCompressionType(compression)
        .setWriteBufferSize(
            table.writeBufferSize() + MEMTABLE_BYTES_PER_LOG_BYTE * disk.keptLogBytes())
        .setMaxWriteBufferNumber(4)
        // A table's first write takes one arena block from the memtable budget. With the default of
        // 1 MiB, a few hundred tables exhaust the budget and every write causes a flush.
        .setArenaBlockSize(Math.min(ARENA_BLOCK_BYTES, disk.shape(options).unitBytes() / 8))
        .setLevelCompactionDynamicLevelBytes(true);
  }
}
