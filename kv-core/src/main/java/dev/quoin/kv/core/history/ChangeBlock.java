package dev.quoin.kv.core.history;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.message.Response;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** The changes of one write, or of several in a row. Immutable. */
sealed interface ChangeBlock {
  List<StoredChange> changes();

  /** Returns about what this takes in memory. */
  long bytes();

  /** Returns one of its changes in a form that a watcher may keep. */
  default Response.Changed detach(Response.Changed changed) {
    return changed;
  }

  /** Changes as objects, which all watchers that keep up share. */
  record Recent(List<StoredChange> changes, long bytes) implements ChangeBlock {
    static Recent of(List<StoredChange> changes) {
      long bytes = 0;
      for (StoredChange change : changes) {
        bytes += change.bytes();
      }
      return new Recent(changes, bytes);
    }
  }

  /**
   * Changes in one array. A history lives just long enough for the garbage collector to copy it in
   * every pause, which five objects for each change would make several times as long.
   */
  final class Packed implements ChangeBlock {
    private final Bytes encoded;

    /**
     * Watches that lag read the same blocks; a garbage collection frees this without copying it.
     */
    private volatile WeakReference<List<StoredChange>> unpacked = new WeakReference<>(null);

    private Packed(Bytes encoded) {
      this.encoded = encoded;
    }

    static Packed of(Collection<ChangeBlock> blocks) {
      BinaryWriter out = new BinaryWriter();
      for (ChangeBlock block : blocks) {
        for (StoredChange change : block.changes()) {
          Response.Changed changed = change.changed();
          out.number(change.keyspace())
              .number(changed.position())
              .bytes(changed.key())
              .optional(changed.value())
              .version(changed.version())
              .number(changed.millis())
              .optional(changed.previous())
              .flag(changed.isExpiry())
              .number(change.expiresAtMillis());
        }
      }
      return new Packed(out.finish());
    }

    /** Returns the block of a binary form; throws INVALID_ARGUMENT later if it is malformed. */
    static Packed decode(Bytes encoded) {
      return new Packed(encoded);
    }

    Bytes encoded() {
      return encoded;
    }

    @Override
    public List<StoredChange> changes() {
      List<StoredChange> changes = unpacked.get();
      if (changes == null) {
        changes = unpack();
        unpacked = new WeakReference<>(changes);
      }
      return changes;
    }

    private List<StoredChange> unpack() {
      List<StoredChange> changes = new ArrayList<>();
      int most = encoded.length();
      BinaryReader in = new BinaryReader(encoded, "history");
      while (in.remaining() > 0) {
        int keyspace = (int) in.number();
        Response.Changed changed =
            new Response.Changed(
                in.number(),
                in.bytes("key", most),
                in.optional("value", most),
                in.version(),
                in.number(),
                in.optional("previous", most),
                in.flag("expiry"));
        changes.add(new StoredChange(keyspace, changed, in.number()));
      }
      return changes;
    }

    @Override
    public long bytes() {
      return encoded.length();
    }

    /** A view would keep the whole block alive. */
    @Override
    public Response.Changed detach(Response.Changed changed) {
      Bytes value = changed.value();
      Bytes previous = changed.previous();
      return new Response.Changed(
          changed.position(),
          copy(changed.key()),
          value == null ? null : copy(value),
          changed.version(),
          changed.millis(),
          previous == null ? null : copy(previous),
          changed.isExpiry());
    }

    private static Bytes copy(Bytes view) {
      return UnsafeBytes.wrap(view.toByteArray());
    }
  }
}
