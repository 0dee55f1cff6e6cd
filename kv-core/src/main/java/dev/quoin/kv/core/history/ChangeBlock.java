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

/** The changes of one or more consecutive writes. Immutable. */
sealed interface ChangeBlock {
  List<StoredChange> changes();

  /** Returns the approximate memory use. */
  long bytes();

  /** Returns one of this block's changes in a form that does not keep the block in memory. */
  default Response.Changed detach(Response.Changed changed) {
    return changed;
  }

  /** Changes held as objects, which all up-to-date watches share. */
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
   * Changes encoded in one array. A history lives just long enough to be copied by every garbage
   * collection, and five objects per change would make those pauses several times longer.
   */
  final class Packed implements ChangeBlock {
    private final Bytes encoded;

    /** Shared by lagging watches that read this block. Weak, so the collector never copies it. */
    private volatile WeakReference<List<StoredChange>> unpacked = new WeakReference<>(null);

    /** Wraps an encoded block. If it is malformed, {@link #changes} throws INVALID_ARGUMENT. */
    Packed(Bytes encoded) {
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
      int maxBytes = encoded.length();
      BinaryReader in = new BinaryReader(encoded, "history");
      while (in.remaining() > 0) {
        int keyspace = (int) in.number();
        Response.Changed changed =
            new Response.Changed(
                in.number(),
                in.bytes("key", maxBytes),
                in.optional("value", maxBytes),
                in.version(),
                in.number(),
                in.optional("previous", maxBytes),
                in.flag("expiry"));
        changes.add(new StoredChange(keyspace, changed, in.number()));
      }
      return changes;
    }

    @Override
    public long bytes() {
      return encoded.length();
    }

    /** Copies the bytes, because a view would keep the whole block in memory. */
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
