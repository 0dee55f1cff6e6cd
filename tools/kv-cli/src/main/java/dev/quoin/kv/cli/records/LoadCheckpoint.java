package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Version;
import dev.quoin.kv.cli.command.LoadCheckpoints;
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
 * <p>A checkpoint outlives a drop of the loaded keyspace. So it also names a <em>witness</em>, a
 * record shortly before its position, and counts only while that record exists. A later version
 * will do, because loading again would undo an application's writes. A restore gives older values
 * later versions too, so {@code kv restore} discards the checkpoints.
 */
final class LoadCheckpoint {
  private static final String KEYSPACE = LoadCheckpoints.KEYSPACE;

  /** Earlier releases wrote only this much. */
  private static final int POSITION_BYTES = 4 * Long.BYTES;

  /** The position and the witness's version, which its key follows. */
  private static final int FIXED_BYTES = POSITION_BYTES + Long.BYTES + Integer.BYTES;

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
        LoadCheckpoints.prefix(keyspace)
            .concat(Bytes.utf8("%08x ".formatted(crc.getValue())))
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

  /** Returns the checkpoint, or null if there is none. */
  @Nullable Saved read() {
    Bytes value = checkpoints.get(key).map(Entry::value).orElse(Bytes.EMPTY);
    if (value.length() < POSITION_BYTES) {
      return null;
    }
    ByteBuffer in = value.asByteBuffer();
    Position position = new Position(in.getLong(), in.getLong(), in.getLong(), in.getLong());
    if (value.length() < FIXED_BYTES) {
      return new Saved(position, null);
    }
    Version version = new Version(in.getLong(), in.getInt());
    return new Saved(position, new Witness(value.slice(FIXED_BYTES, value.length()), version));
  }

  void write(Position position, Witness witness) {
    ByteBuffer fixed =
        ByteBuffer.allocate(FIXED_BYTES)
            .putLong(position.offset)
            .putLong(position.lines)
            .putLong(position.records)
            .putLong(position.checksum)
            .putLong(witness.version.index())
            .putInt(witness.version.ordinal());
    checkpoints.put(key, Bytes.copyOf(fixed.flip()).concat(witness.key));
  }

  void remove() {
    checkpoints.delete(key);
  }

  /** The byte offset of a record, with the lines, records and checksum of the input before it. */
  record Position(long offset, long lines, long records, long checksum) {}

  /** A loaded record, with the version that the load gave it. */
  record Witness(Bytes key, Version version) {}

  /** What has become of the records before a position. */
  enum Loaded {
    STORED,
    GONE,
    UNKNOWN
  }

  /** A stored checkpoint. That of an earlier release has no witness. */
  record Saved(Position position, @Nullable Witness witness) {
    Loaded check(Kv kv, String keyspace) {
      if (witness == null) {
        return Loaded.UNKNOWN;
      }
      try {
        Optional<Version> now = kv.keyspace(keyspace).get(witness.key).map(Entry::version);
        if (now.isPresent() && now.get().compareTo(witness.version) >= 0) {
          return Loaded.STORED;
        }
        // A capacity evicts records, and a drop would have removed it.
        return kv.capacity(keyspace).equals(Capacity.UNLIMITED) ? Loaded.GONE : Loaded.UNKNOWN;
      } catch (KvException e) {
        if (e.isUnsupportedOperation()) {
          return Loaded.GONE; // This node's release has no capacities.
        } else if (e.code() == ErrorCode.FORBIDDEN) {
          return Loaded.UNKNOWN;
        }
        throw e;
      }
    }
  }
}
