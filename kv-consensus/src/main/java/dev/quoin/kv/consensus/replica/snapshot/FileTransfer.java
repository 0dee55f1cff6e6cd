package dev.quoin.kv.consensus.replica.snapshot;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.replica.snapshot.SnapshotManifest.SnapshotFile;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Takes a state over whole: the files of a checkpoint, written to disk in chunks as they come. */
final class FileTransfer extends Transfer {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9._-]{0,254}");

  private final ReplicaDirectory home;
  private final FileStore files;

  /** Of the one step that is under way. */
  private @Nullable SnapshotManifest manifest;

  private int file;
  private long position;
  private long received;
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
            ErrorCode.DAMAGED, "snapshot file " + each + " (expected: a name of its own)");
      }
    }
    manifest = opened;
    files.createDirectories(home.vacate());
    next();
  }

  /** Asks for the next chunk, or ends. Empty files have none. */
  private void next() throws IOException {
    SnapshotManifest whole = Objects.requireNonNull(manifest);
    while (file < whole.files().size()) {
      SnapshotFile current = whole.files().get(file);
      if (target == null) {
        target = files.open(home.incoming().resolve(current.name()), OpenMode.CREATE);
        position = 0;
      }
      if (position < current.length()) {
        int length = (int) Math.min(SnapshotChunk.MAX_BYTES, current.length() - position);
        SnapshotChunk.Place place = new SnapshotChunk.Place(whole.id(), file, position, length);
        fetch(length, () -> parts.peer().read(place), chunk -> write(place, chunk));
        return;
      }
      target.sync();
      release();
      file++;
    }
    files.syncDirectory(home.incoming());
    finish();
  }

  private void write(SnapshotChunk.Place asked, SnapshotChunk chunk) throws IOException {
    if (!chunk.isWhole(asked)) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED,
          "chunk %s is not what was asked for (%s), or was changed on its way"
              .formatted(chunk.place(), asked));
    }
    Objects.requireNonNull(target).write(chunk.content().asByteBuffer(), position);
    position += asked.length();
    received += asked.length();
    parts.listener().received(received, Objects.requireNonNull(manifest).bytes());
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
