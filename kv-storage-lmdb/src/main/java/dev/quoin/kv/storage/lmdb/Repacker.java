package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.spi.storage.Durability;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the gaps in leaf pages into free pages. LMDB merges a page only when it is less than a
 * quarter full, so deleting every other key frees nothing by itself.
 *
 * <p>A step reads the leaves of one branch page. For each run of sparse leaves, one transaction
 * deletes the entries and puts them back in key order. LMDB then fills the pages, provided that
 * each put goes to the end of a page. A run therefore never includes the first leaf of its branch,
 * which LMDB would refill from its right neighbor. Other writes proceed between steps.
 *
 * <p>Leaves that refer to a value larger than half a page are skipped, because moving it would need
 * more space than it saves. No page becomes free while an older snapshot or cursor is open.
 */
final class Repacker {
  private static final Duration DELAY = Duration.ofMillis(200);

  /** Keeps a transaction small enough for the disk reserve. */
  private static final int MAX_RUN_PAGES = 128;

  private static final int MAX_DEPTH = 32;

  /** How long a write looks for sparse pages before it is rejected. */
  private static final long SHARE_NANOS = Duration.ofMillis(250).toNanos();

  /** The number of transactions after which that write has made enough room. */
  private static final int SHARE_COMMITS = 16;

  private final Store store;
  private final LmdbOptions options;
  private final DiskSpaceGuard space;
  private final BackgroundTask task;

  /** The pass that the background task and rejected writes share. Only the writer may use it. */
  private final Pass owed = new Pass(true);

  Repacker(Store store, LmdbOptions options, DiskSpaceGuard space) {
    this.store = store;
    this.options = options;
    this.space = space;
    this.task =
        new BackgroundTask(
            options.platform.scheduler(),
            DELAY,
            this::runInBackground,
            options.listener::backgroundFailed);
  }

  void runSoon() {
    task.request();
  }

  void close() {
    task.close();
  }

  private void runInBackground() {
    if (!store.committer().isBroken()) {
      run(owed, () -> true);
    }
  }

  /** Repacks all tables, and throws NO_SPACE if the disk is too full for that. */
  void run() {
    run(new Pass(false), () -> true);
  }

  /**
   * Repacks some pages for a write that was rejected for lack of space, so that the caller can try
   * once more. Throws any other failure.
   */
  void reclaimOrThrow(KvException failure) {
    if (failure.code() != ErrorCode.NO_SPACE || failure.outcome() != Outcome.NOT_APPLIED) {
      throw failure;
    }
    long start = options.platform.clock().nanos();
    long commits = store.committer().commits();
    try {
      run(
          owed,
          () ->
              options.platform.clock().nanos() - start < SHARE_NANOS
                  && store.committer().commits() - commits < SHARE_COMMITS);
    } catch (KvException e) {
      failure.addSuppressed(e);
      throw failure;
    }
  }

  private void run(Pass pass, BooleanSupplier continues) {
    AtomicBoolean hasMore = new AtomicBoolean(true);
    while (hasMore.get() && continues.getAsBoolean()) {
      store.queue().submit(WriteRequest.exclusive(() -> hasMore.set(pass.advance())));
    }
  }

  /** A walk through all tables. Once finished, it starts over only after another commit. */
  private final class Pass {
    private final Deque<LmdbTable> tables = new ArrayDeque<>();
    private @Nullable Bytes position;
    private long commitsAtStart = -1;

    /** Whether the walk enters each table at a random key. A complete walk follows it. */
    private boolean isPartial;

    /** Starting at random lets a series of short processes reach every part of a large store. */
    Pass(boolean startsAtRandom) {
      this.isPartial = startsAtRandom;
    }

    /** Takes one step, and returns whether the walk has more. */
    boolean advance() {
      if (tables.isEmpty() && commitsAtStart != store.committer().commits()) {
        commitsAtStart = isPartial ? -1 : store.committer().commits();
        tables.addAll(store.tables().all());
      }
      if (tables.isEmpty()) {
        return false;
      }
      position = step(tables.element(), position == null && !isPartial ? Bytes.EMPTY : position);
      if (position == null) {
        tables.remove();
      }
      boolean hasMore = !tables.isEmpty() || isPartial;
      isPartial &= !tables.isEmpty();
      return hasMore;
    }
  }

  /**
   * Repacks the branch that holds {@code from}, or a random one for null, and returns the start of
   * the next one, if any.
   */
  private @Nullable Bytes step(LmdbTable table, @Nullable Bytes from) {
    store.environment().checkOpen();
    Path path = options.directory.resolve(DataFile.NAME);
    try (StorageFile file = options.platform.files().open(path, OpenMode.READ)) {
      MetaPage meta = MetaPage.newest(file);
      MetaPage.Tree tree = new CommitReader(file, meta).tables().get(table.name());
      if (tree == null || tree.root() == -1) {
        return null;
      }
      Bytes next = null;
      Page page = new Page(file, meta, tree.root());
      for (int depth = 0; page.isBranch() && depth < MAX_DEPTH; depth++) {
        int index =
            from == null
                ? 1 + Math.floorMod(options.platform.random().nextLong(), page.nodes())
                : 1;
        while (from != null && index < page.nodes() && page.key(index).compareTo(from) <= 0) {
          index++;
        }
        Page child = page.child(index - 1);
        if (!child.isBranch()) {
          repack(table, page, meta);
        } else if (index < page.nodes()) {
          next = page.key(index);
        }
        page = child;
      }
      return next;
    } catch (IOException e) {
      throw KvException.notApplied(ErrorCode.IO_ERROR, "cannot read " + path + ": " + e, e);
    }
  }

  private void repack(LmdbTable table, Page branch, MetaPage meta) {
    // Read every leaf before the first commit, after which LMDB may reuse the pages.
    List<Run> runs = new ArrayList<>();
    Run run = null;
    for (int i = 1; i < branch.nodes(); i++) {
      Page leaf = branch.child(i);
      if (IntStream.range(0, leaf.nodes()).anyMatch(leaf::overflows)) {
        run = null; // Moving a large value would need more space than it saves.
        continue;
      }
      if (run == null || run.pages == MAX_RUN_PAGES) {
        run = new Run(table, meta.pageBytes() - Page.HEADER_BYTES);
        runs.add(run);
      }
      run.add(leaf);
    }
    runs.removeIf(each -> !each.isWorthwhile());
    if (!runs.isEmpty() && store.views().anyOlderThan(meta.transaction() - 2) && space.isShort()) {
      throw KvException.notApplied(
          ErrorCode.NO_SPACE,
          "not enough disk space to compact "
              + options.directory
              + " while an open snapshot or cursor prevents the reuse of pages");
    }
    for (Run each : runs) {
      store
          .committer()
          .commit(
              List.of(
                  WriteRequest.of(
                      each, (long) each.packedPages * meta.pageBytes(), Durability.BUFFERED)));
    }
  }

  /** The entries of adjacent leaves. */
  private static final class Run implements WriteRequest.Change {
    private final LmdbTable table;
    private final int capacity;
    private final List<PointWrite> entries = new ArrayList<>();
    private int pages;
    private int packedPages = 1;
    private int lastPageBytes;
    private int lastEntryBytes;

    Run(LmdbTable table, int capacity) {
      this.table = table;
      this.capacity = capacity;
    }

    void add(Page leaf) {
      pages++;
      for (int i = 0; i < leaf.nodes(); i++) {
        Bytes key = leaf.key(i);
        Bytes value = leaf.value(i);
        entries.add(new PointWrite(table, key, Bytes.EMPTY, value));
        int bytes = Page.entryBytes(key, value);
        if (lastPageBytes + bytes > capacity) {
          packedPages++;
          lastPageBytes = lastEntryBytes; // A split moves the last entry to the new page.
        }
        lastPageBytes += bytes;
        lastEntryBytes = bytes;
      }
    }

    boolean isWorthwhile() {
      return pages - packedPages >= Math.max(2, pages / 5);
    }

    @Override
    public void check() {
      table.checkNotDropped();
    }

    @Override
    public boolean addsData() {
      return false;
    }

    @Override
    public void apply(Transaction transaction) {
      for (int i = entries.size() - 1; i >= 0; i--) {
        transaction.delete(table, entries.get(i).key());
      }
      entries.forEach(entry -> entry.apply(transaction));
    }
  }
}
