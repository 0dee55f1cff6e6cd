package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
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
 */
final class LoadCheckpoint {
  /** The keyspace of checkpoints, keyed by target keyspace and real path of the file. */
  static final String KEYSPACE = "_load";

  private final Keyspace checkpoints;
  private final Bytes key;

  private LoadCheckpoint(Keyspace checkpoints, Bytes key) {
    this.checkpoints = checkpoints;
    this.key = key;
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
    LoadCheckpoint checkpoint = new LoadCheckpoint(kv.keyspace(KEYSPACE), key);
    try {
      if (kv instanceof KvClient client) {
        ensureKeyspace(client.admin());
      }
      checkpoint.read();
      return checkpoint;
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

  @Nullable Position read() {
    Optional<Entry> entry = checkpoints.get(key);
    if (entry.isEmpty() || entry.get().value().length() != 4 * Long.BYTES) {
      return null;
    }
    ByteBuffer position = entry.get().value().asByteBuffer();
    return new Position(
        position.getLong(), position.getLong(), position.getLong(), position.getLong());
  }

  void write(Position position) {
    checkpoints.put(
        key,
        Bytes.copyOf(
            ByteBuffer.allocate(4 * Long.BYTES)
                .putLong(position.offset)
                .putLong(position.lines)
                .putLong(position.records)
                .putLong(position.checksum)
                .flip()));
  }

  void remove() {
    checkpoints.delete(key);
  }

  /** The byte offset of a record, with the lines, records and checksum of the input before it. */
  record Position(long offset, long lines, long records, long checksum) {}
}
