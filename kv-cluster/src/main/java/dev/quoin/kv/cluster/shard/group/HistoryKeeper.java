package dev.quoin.kv.cluster.shard.group;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.history.ChangeHistory;
import dev.quoin.kv.core.history.HistoryPage;
import dev.quoin.kv.core.history.StoredChange;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Preserves a replica's change history across restarts. A clean shutdown saves it to a file. After
 * a crash, a move or a snapshot installation, the missing part is fetched from other replicas.
 *
 * <p>The log cannot rebuild the history, because the effect of a conditional command depends on
 * earlier state that the engine no longer has. Failures are not fatal and only shorten the history.
 *
 * <p>It also preserves which previous values watches need, since a paused watch does not ask again.
 * Unless the file says so, the replica records all of them until the others have responded.
 */
final class HistoryKeeper {
  private static final Bytes RECORD = Bytes.utf8("history");
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration PAUSE = Duration.ofMillis(250);

  /** The number of failed calls after which fetching stops. */
  private static final int MAX_FAILURES = 40;

  private static final System.Logger LOG = System.getLogger(HistoryKeeper.class.getName());

  private final long group;
  private final ChangeHistory history;
  private final GroupParts parts;
  private final Path file;
  private final Clock clock;

  /** The nodes that have reported that they have no older changes. */
  @GuardedBy("this")
  private final Set<String> exhausted = new HashSet<>();

  @GuardedBy("this")
  private long restarts = -1;

  @GuardedBy("this")
  private int failures;

  @GuardedBy("this")
  private long nextNanos;

  @GuardedBy("this")
  private boolean isFetching;

  @GuardedBy("this")
  private boolean knowsDemand;

  @GuardedBy("this")
  private int demandAttempts;

  HistoryKeeper(long group, ChangeHistory history, GroupParts parts, Path file) {
    this.group = group;
    this.history = history;
    this.parts = parts;
    this.file = file;
    this.clock = parts.platform().clock();
    this.nextNanos = clock.nanos();
  }

  /** Loads and deletes the file saved by the last clean shutdown, if there is one. Blocks. */
  void load() {
    history.keepAllPrevious(true);
    if (history.end() <= StoredChange.endOf(0) && parts.history().hasDemandForNewKeyspaces()) {
      history.keepPrevious(Query.ReadChanges.NO_KEYSPACE);
    }
    FileStore files = parts.platform().files();
    if (!files.exists(file)) {
      return;
    }
    try {
      try (StorageFile saved = files.open(file, FileStore.OpenMode.WRITE)) {
        long offset = 0;
        for (boolean hasRoom = true; offset < saved.size(); ) {
          int length = read(saved, offset, Integer.BYTES).getInt();
          ByteBuffer record =
              MetaRecord.open(RECORD, Bytes.copyOf(read(saved, offset + Integer.BYTES, length)));
          HistoryPage page = HistoryPage.decode(Bytes.copyOf(record));
          if (page.isEmpty()) {
            history.keepPrevious(page);
            history.keepAllPrevious(false);
          } else if (hasRoom) {
            hasRoom = history.restore(page);
          }
          offset += Integer.BYTES + length;
        }
      } finally {
        files.delete(file);
      }
    } catch (IOException | KvException e) {
      LOG.log(
          System.Logger.Level.INFO,
          "could not load all of the saved change history of group {0}: {1}",
          group,
          e.getMessage());
    }
  }

  private static ByteBuffer read(StorageFile saved, long offset, int length) throws IOException {
    if (length < 0 || offset + length > saved.size()) {
      throw new EOFException("the history file ends in the middle of a page");
    }
    ByteBuffer buffer = ByteBuffer.allocate(length);
    saved.read(buffer, offset);
    return buffer.flip();
  }

  /** Writes the history, newest page first. Blocks. Page checksums make a sync unnecessary. */
  void save() {
    if (parts.diskSpace().use().isFull()) {
      return;
    }
    FileStore files = parts.platform().files();
    try {
      HistoryPage page = history.before(history.end());
      files.delete(file);
      try (StorageFile saved = files.open(file, FileStore.OpenMode.CREATE)) {
        for (long offset = 0; ; page = history.before(page.from())) {
          Bytes encoded = page.encode();
          Bytes record =
              MetaRecord.seal(
                  RECORD, ByteBuffer.allocate(encoded.length()).put(encoded.asByteBuffer()));
          saved.write(
              ByteBuffer.allocate(Integer.BYTES + record.length())
                  .putInt(record.length())
                  .put(record.asByteBuffer())
                  .flip(),
              offset);
          if (page.isEmpty()) {
            break;
          }
          offset += Integer.BYTES + record.length();
        }
      }
    } catch (IOException | KvException e) {
      LOG.log(System.Logger.Level.DEBUG, "could not save the change history of group " + group, e);
    }
  }

  /** Requests older changes from another member, if any may still have some. */
  void tick(GroupMember member) {
    List<String> others;
    String node = null;
    synchronized (this) {
      if (isFetching || clock.nanos() - nextNanos < 0) {
        return;
      }
      nextNanos = clock.nanos() + PAUSE.toNanos();
      if (history.restarts() != restarts) {
        restarts = history.restarts();
        exhausted.clear();
        knowsDemand = false;
        demandAttempts = 0;
        boolean isComplete = history.begin() <= StoredChange.endOf(0);
        failures = isComplete ? MAX_FAILURES : 0;
      }
      if (knowsDemand && failures >= MAX_FAILURES) {
        return;
      }
      others =
          member.members().stream()
              .filter(id -> !id.equals(member.self()))
              .map(NodeId::name)
              .collect(Collectors.toCollection(ArrayList::new));
      others.removeAll(exhausted);
      if (knowsDemand) {
        if (others.isEmpty()) {
          return;
        }
        node = others.get(failures % others.size());
      }
      isFetching = true;
    }
    if (node == null) {
      fetchDemand(others, others.isEmpty() && member.members().contains(member.self()));
    } else {
      fetchPage(node);
    }
  }

  private CompletableFuture<HistoryPage> pageBefore(String node, long position) {
    return parts.peers().history(node, group, position, clock.nanos() + TIMEOUT.toNanos());
  }

  /** Asks all other members, because one of them may have just started too. */
  private void fetchDemand(List<String> others, boolean isAlone) {
    CompletableFuture<Boolean> isKnown = CompletableFuture.completedFuture(isAlone);
    for (String node : others) {
      CompletableFuture<Boolean> answered =
          pageBefore(node, 0)
              .thenAccept(history::keepPrevious)
              .handle((_, failure) -> failure == null);
      isKnown = isKnown.thenCombine(answered, Boolean::logicalOr);
    }
    var _ = isKnown.thenAccept(this::onDemand);
  }

  private synchronized void onDemand(boolean isKnown) {
    isFetching = false;
    knowsDemand = isKnown || ++demandAttempts >= MAX_FAILURES;
    if (knowsDemand) {
      history.keepAllPrevious(false);
      nextNanos = clock.nanos();
    }
  }

  private void fetchPage(String node) {
    var _ = pageBefore(node, history.begin()).whenComplete((page, _) -> onResponse(node, page));
  }

  private synchronized void onResponse(String node, @Nullable HistoryPage page) {
    isFetching = false;
    if (page == null) {
      failures++;
    } else if (history.prepend(page)) {
      nextNanos = clock.nanos();
    } else {
      exhausted.add(node);
    }
  }
}
