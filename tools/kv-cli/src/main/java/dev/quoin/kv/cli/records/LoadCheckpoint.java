package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Version;
import dev.quoin.kv.client.ClusterAdmin;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.spi.routing.RouteRule;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The position from which an interrupted load resumes. The checkpoint is kept in a separate
 * keyspace of the target store, so it is never ahead of the loaded records. It may lag behind them,
 * in which case the resumed load writes some records again with the same values.
 *
 * <p>A checkpoint outlives a drop or a restore of the loaded keyspace. So it also names a record
 * shortly before its position, and counts only while that record has the version that the load gave
 * it.
 */
final class LoadCheckpoint {
  /** The keyspace of checkpoints, keyed by target keyspace and real path of the file. */
  static final String KEYSPACE = "_load";

  /**
   * The position and the version, which the key follows. Earlier releases wrote only a position.
   */
  private static final int FIXED_BYTES = 5 * Long.BYTES + Integer.BYTES;

  /** Whether an earlier load has left a checkpoint. */
  final boolean existed;

  private final Keyspace checkpoints;
  private final Bytes key;

  private LoadCheckpoint(Keyspace checkpoints, Bytes key) {
    this.checkpoints = checkpoints;
    this.key = key;
    this.existed = checkpoints.get(key).isPresent();
  }

  /**
   * Returns the checkpoint for loading {@code file} into {@code keyspace}, or null if the user is
   * not authorized to access checkpoints.
   */
  static @Nullable LoadCheckpoint of(Kv kv, String keyspace, Path file) throws IOException {
    Bytes path = Bytes.utf8(file.toRealPath().toString());
    CRC32C crc = new CRC32C();
    crc.update(path.asByteBuffer());
    // The path may exceed the key length limit, so use its tail and a checksum of all of it.
    int tailLength = Math.min(path.length(), 300);
    Bytes key =
        Bytes.utf8(keyspace + " %08x ".formatted(crc.getValue()))
            .concat(path.slice(path.length() - tailLength, path.length()));
    try {
      if (kv instanceof KvClient client) {
        ensureKeyspace(client.admin());
      }
      return new LoadCheckpoint(kv.keyspace(KEYSPACE), key);
    } catch (KvException e) {
      if (e.code() == ErrorCode.FORBIDDEN) {
        return null;
      }
      throw e;
    }
  }

  /** Creates the checkpoint keyspace in a cluster. Other stores create it on the first write. */
  private static void ensureKeyspace(ClusterAdmin admin) {
    try {
      if (!admin.map().keyspaces().containsKey(KEYSPACE)) {
        admin.createKeyspace(KEYSPACE, "", RouteRule.whole());
      }
    } catch (KvException e) {
      // A concurrent load may have created the keyspace first.
      if (!e.isUnsupportedOperation() && e.code() != ErrorCode.INVALID_ARGUMENT) {
        throw e;
      }
    }
  }

  /** Returns the checkpoint, or null if there is none that can be checked. */
  @Nullable Saved read() {
    Bytes value = checkpoints.get(key).map(Entry::value).orElse(Bytes.EMPTY);
    if (value.length() < FIXED_BYTES) {
      return null;
    }
    ByteBuffer in = value.asByteBuffer();
    return new Saved(
        new Position(in.getLong(), in.getLong(), in.getLong(), in.getLong()),
        value.slice(FIXED_BYTES, value.length()),
        new Version(in.getLong(), in.getInt()));
  }

  void write(Saved saved) {
    ByteBuffer fixed =
        ByteBuffer.allocate(FIXED_BYTES)
            .putLong(saved.position.offset)
            .putLong(saved.position.lines)
            .putLong(saved.position.records)
            .putLong(saved.position.checksum)
            .putLong(saved.version.index())
            .putInt(saved.version.ordinal());
    checkpoints.put(key, Bytes.copyOf(fixed.flip()).concat(saved.witness));
  }

  void remove() {
    checkpoints.delete(key);
  }

  /** The byte offset of a record, with the lines, records and checksum of the input before it. */
  record Position(long offset, long lines, long records, long checksum) {}

  /** A position, and the key and version of a record shortly before it. */
  record Saved(Position position, Bytes witness, Version version) {
    /**
     * Returns why the records before the position may not be stored any more, or null if they are.
     */
    @Nullable String doubt(Keyspace loaded) {
      try {
        return loaded.get(witness).map(Entry::version).equals(Optional.of(version))
            ? null
            : "records of the interrupted load have changed or expired";
      } catch (KvException e) {
        if (e.code() != ErrorCode.FORBIDDEN) {
          throw e;
        }
        return "resuming the interrupted load requires the grant read:" + loaded.name();
      }
    }
  }
}
