package dev.quoin.kv.consensus.replica.snapshot;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.state.KeyspaceStateMachine;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes a state over by what is different, for a replica that has most of it: makes a checkpoint of
 * its own engine, and turns that into the state of the peer, table by table and page by page.
 */
final class DifferenceTransfer extends Transfer {
  /** What is read to be compared goes through the throttle at this part of what is moved. */
  private static final int READ_SHARE = 4;

  private @Nullable StorageEngine incoming;

  /** Of the one step that is under way. */
  private long compared;

  private long moved;

  DifferenceTransfer(Parts parts, Consumer<Throwable> onFailure) {
    super(parts, onFailure);
  }

  @Override
  void start() throws IOException {
    Path directory = parts.engine().home().vacate();
    parts.engine().checkpoint(directory);
    ReplicaEngine.Opener opener = parts.engine().opener();
    StorageEngine own = opener.open(directory);
    incoming = own;
    long since = KeyspaceStateMachine.open(own, StoreLayout.unlogged(own)).appliedIndex();
    open(
        () -> parts.peer().compare(parts.index()),
        difference -> {
          check(own, difference);
          new Walk(own, difference, since).next(0);
        });
  }

  private void check(StorageEngine own, Difference difference) {
    checkIndex(difference.index());
    long here = own.statistics().liveBytes();
    if (here < difference.bytes() / 2) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          "only %s of about %s bytes are here: it is cheaper to copy files"
              .formatted(here, difference.bytes()));
    }
  }

  /** The way through the tables of the peer's state. */
  private final class Walk {
    private final StorageEngine own;
    private final Difference difference;
    private final long since;
    private final DifferenceWriter writer;
    private final Iterator<String> tables;
    private @Nullable String table;
    private @Nullable Bytes after;

    Walk(StorageEngine own, Difference difference, long since) {
      this.own = own;
      this.difference = difference;
      this.since = since;
      this.writer = new DifferenceWriter(own, StoreLayout.unlogged(own));
      this.tables = difference.tables().iterator();
    }

    /**
     * Asks for the next page, or ends.
     *
     * @param cost what the page before is to count for the throttle
     */
    void next(int cost) throws IOException {
      if (table == null && tables.hasNext()) {
        table = tables.next();
        after = null;
      }
      if (table == null) {
        writer.dropAllBut(difference.tables());
        own.sync();
        release();
        finish();
        return;
      }
      var place = new DifferencePage.Place(difference.id(), since, table, after);
      fetch(cost, () -> parts.peer().page(place), page -> take(place, page));
    }

    private void take(DifferencePage.Place place, DifferencePage page) throws IOException {
      writer.write(place, page);
      after = page.end();
      table = after == null ? null : table;
      compared += page.bytes();
      moved += page.movedBytes();
      parts.listener().compared(compared, difference.bytes(), moved);
      next((int) (page.movedBytes() + page.bytes() / READ_SHARE));
    }
  }

  @Override
  void release() {
    StorageEngine open = incoming;
    incoming = null;
    if (open != null) {
      open.close();
    }
  }
}
