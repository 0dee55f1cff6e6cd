package dev.quoin.kv.cluster.shard.snapshot;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.snapshot.SnapshotManifest.SnapshotFile;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A full snapshot transfer that downloads the files of a checkpoint chunk by chunk. It serves where
 * a {@link DifferenceTransfer} cannot; see {@link SnapshotInstall}.
 */
final class FileTransfer extends Transfer {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9._-]{0,254}");

  private final ReplicaDirectory home;
  private final FileStore files;

  /** This field and the next four are accessed only by the running step. */
  private @Nullable SnapshotManifest manifest;

  private int file;
  private long position;
  private @Nullable StorageFile target;

  FileTransfer(Parts parts, Consumer<Throwable> onFailure) {
    super(parts, onFailure);
    this.home = parts.engine().home();
    this.files = home.files();
  }

  @Override
  void start() {
    open(() -> parts.peer().open(parts.index()), this::receive);
  }

  private void receive(SnapshotManifest opened) throws IOException {
    checkIndex(opened.index());
    Set<String> names = new HashSet<>();
    for (SnapshotFile each : opened.files()) {
      boolean plain = NAME.matcher(each.name()).matches();
      if (!plain || each.length() < 0 || !names.add(each.name())) {
        throw KvException.notApplied(
            ErrorCode.DAMAGED,
            "invalid file in the snapshot manifest: "
                + each
                + " (expected: a unique plain name and a length >= 0)");
      }
    }
    manifest = opened;
    Path incoming = home.clearIncoming();
    checkRoomForCopy(opened.bytes());
    expect(opened.bytes());
    files.createDirectories(incoming);
    next();
  }

  /** Requests the next chunk, or finishes the transfer. Empty files have no chunks. */
  private void next() throws IOException {
    SnapshotManifest listing = Objects.requireNonNull(manifest);
    while (file < listing.files().size()) {
      SnapshotFile current = listing.files().get(file);
      if (target == null) {
        target = files.open(home.incoming().resolve(current.name()), OpenMode.CREATE);
        position = 0;
      }
      if (position < current.length()) {
        int length = (int) Math.min(SnapshotChunk.MAX_BYTES, current.length() - position);
        SnapshotChunk.Location location =
            new SnapshotChunk.Location(listing.id(), file, position, length);
        fetch(length, () -> parts.peer().read(location), chunk -> write(location, chunk));
        return;
      }
      target.sync();
      release();
      file++;
    }
    files.syncDirectory(home.incoming());
    finish();
  }

  private void write(SnapshotChunk.Location requested, SnapshotChunk chunk) throws IOException {
    advance(requested.length());
    if (!chunk.isValidFor(requested)) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED,
          "snapshot chunk %s does not match the request %s or was corrupted in transit"
              .formatted(chunk.location(), requested));
    }
    Objects.requireNonNull(target).write(chunk.content().asByteBuffer(), position);
    position += requested.length();
    next();
  }

  @Override
  void release() throws IOException {
    StorageFile open = target;
    target = null;
    if (open != null) {
      open.close();
    }
  }
}
