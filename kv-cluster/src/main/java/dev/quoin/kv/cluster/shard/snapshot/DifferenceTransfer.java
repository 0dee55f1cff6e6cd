package dev.quoin.kv.cluster.shard.snapshot;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.state.FrozenState;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.TableReader;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.storage.Capability;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A transfer of the peer's live entries, table by table and page by page. An incremental one
 * updates a checkpoint of the local engine. A full one is the difference from an empty engine.
 *
 * <p>Where the peer is damaged, a full transfer continues with a page of the local replica at the
 * same log index. Two damaged replicas thus yield an intact one, unless both lack the same entry.
 */
final class DifferenceTransfer extends Transfer {
  /** Bytes that are only compared, not sent, count one quarter toward the throttle. */
  private static final int READ_SHARE = 4;

  private final boolean isIncremental;
  private @Nullable StorageEngine incoming;

  /** The local state at the peer's index, once a page was needed from it. */
  @GuardedBy("this")
  private @Nullable CompletableFuture<Optional<FrozenState>> own;

  /** That index, or 0 while all pages have come from the peer. */
  private volatile long ownIndex;

  DifferenceTransfer(Parts parts, boolean isIncremental, Consumer<Throwable> onFailure) {
    super(parts, onFailure);
    this.isIncremental = isIncremental;
  }

  @Override
  void start() throws IOException {
    Path directory = parts.engine().home().clearIncoming();
    if (!isIncremental) {
      open(
          () -> parts.peer().compare(parts.index()),
          difference -> {
            checkIndex(difference.index());
            checkRoomForCopy(difference.bytes());
            new PageWalker(openIncoming(directory), difference, 0).next(0);
          });
      return;
    }
    checkRoom(0);
    parts.engine().checkpoint(directory);
    StorageEngine local = openIncoming(directory);
    long since = KeyspaceStateMachine.open(local, StoreLayout.unlogged(local)).appliedIndex();
    open(
        () -> parts.peer().compare(parts.index()),
        difference -> {
          check(local, difference);
          new PageWalker(local, difference, since).next(0);
        });
  }

  private StorageEngine openIncoming(Path directory) {
    StorageEngine opened = parts.engine().opener().open(directory);
    incoming = opened;
    return opened;
  }

  private void check(StorageEngine local, Difference difference) {
    checkIndex(difference.index());
    long localBytes = local.statistics().liveBytes();
    if (localBytes < difference.bytes() / 2) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          "a full copy is cheaper than an incremental transfer because this replica has only %s of about %s bytes"
              .formatted(localBytes, difference.bytes()));
    }
  }

  private CompletableFuture<DifferencePage> page(DifferencePage.Location location, long index) {
    // Only the keyspaces are certain to be equal on all replicas.
    boolean hasSecondSource = !isIncremental && StoreLayout.isKeyspace(location.table());
    return parts
        .peer()
        .page(location)
        .exceptionallyComposeAsync(
            failure -> {
              if (hasSecondSource
                  && Futures.unwrap(failure) instanceof KvException damage
                  && TableReader.isUnreadable(damage)) {
                return ownState(index)
                    .thenApplyAsync(
                        state ->
                            DifferenceSource.read(
                                state.orElseThrow(() -> damage), location, own -> {}),
                        parts.scheduler()::execute);
              }
              return CompletableFuture.failedFuture(failure);
            },
            parts.scheduler()::execute);
  }

  private synchronized CompletableFuture<Optional<FrozenState>> ownState(long index) {
    if (incoming == null) {
      return SnapshotInstall.OwnState.NONE.at(index); // the transfer has ended
    } else if (own == null) {
      StorageEngine engine = parts.engine().engine();
      if (!engine.capabilities().contains(Capability.CHECKSUMS)) {
        engine.verify(); // as the peer's StructureCheck does
      }
      ownIndex = index;
      own = parts.own().at(index);
    }
    return own;
  }

  /** The state that an earlier release sends may be later than the index that it names. */
  @Override
  void checkApplied(long applied) {
    if (ownIndex != 0 && applied != ownIndex) {
      throw KvException.notApplied(
          ErrorCode.UNAVAILABLE,
          "the peer's state at entry %s cannot be combined with the local one at entry %s"
              .formatted(applied, ownIndex));
    }
  }

  /** Iterates over the pages of the peer's tables. */
  private final class PageWalker {
    private final StorageEngine local;
    private final Difference difference;
    private final long since;
    private final DifferenceWriter writer;
    private final Iterator<String> tables;
    private @Nullable String table;
    private @Nullable Bytes after;

    PageWalker(StorageEngine local, Difference difference, long since) {
      this.local = local;
      this.difference = difference;
      this.since = since;
      this.writer = new DifferenceWriter(local, StoreLayout.unlogged(local), isIncremental);
      this.tables = difference.tables().iterator();
      expect(difference.bytes());
    }

    /** Requests the next page, or finishes. {@code cost} is the last page's throttle charge. */
    void next(int cost) throws IOException {
      if (table == null && tables.hasNext()) {
        table = tables.next();
        after = null;
      }
      if (table == null) {
        writer.dropAllBut(difference.tables());
        local.sync();
        release();
        finish();
        return;
      }
      var location = new DifferencePage.Location(difference.id(), since, table, after);
      fetch(cost, () -> page(location, difference.index()), page -> take(location, page));
    }

    private void take(DifferencePage.Location location, DifferencePage page) throws IOException {
      writer.write(location, page);
      advance(page.bytes());
      after = page.end();
      table = after == null ? null : table;
      long onlyCompared = Math.max(0, page.bytes() - page.transferredBytes());
      next((int) (page.transferredBytes() + onlyCompared / READ_SHARE));
    }
  }

  @Override
  synchronized void release() {
    if (own != null) {
      var _ = own.thenAccept(state -> state.ifPresent(FrozenState::close));
    }
    StorageEngine open = incoming;
    incoming = null;
    if (open != null) {
      open.close();
    }
  }
}
