package dev.quoin.kv.core.history;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.EntryCodec;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.operation.WriteAllOperation;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.message.Response;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Changes that are held in a few arrays and decoded on demand. A history lives just long enough to
 * be copied by every garbage collection, and five objects per change would make those pauses
 * several times longer. Immutable.
 *
 * <p>A put can be a reference to its log entry, which the replica has in memory anyway. All other
 * changes are packed into one array.
 */
public final class EncodedChanges implements ChangeBlock {
  /** The approximate memory overhead of a block, and of each log entry that it refers to. */
  private static final int FIXED_BYTES = 128;

  /** A flag above the 32 bits of a packed keyspace number, where earlier releases ignore it. */
  private static final long KNOWS_PREVIOUS = 1L << Integer.SIZE;

  /** Marks a write that is not a referenced put in {@link Puts#offsets}. */
  public static final int NO_PUT = -1;

  /**
   * The puts of a log entry that took effect.
   *
   * @param time the hybrid time at which the entry was applied
   * @param offsets for each command, or each write of a {@link WriteAllOperation}, the offset of
   *     its change within the entry, or {@link #NO_PUT}
   */
  @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
  public record Puts(long index, long time, Bytes payload, int[] offsets) {
    /** Returns how many of the {@link #offsets} belong to a command. */
    public static int slots(Command command) {
      return command instanceof WriteAllOperation all ? all.writes().size() : 1;
    }

    /** Returns what one of a command's slots stands for, or null for a write that was left out. */
    public static @Nullable Command at(Command command, int slot) {
      return command instanceof WriteAllOperation all ? all.writes().get(slot) : command;
    }

    private void addTo(List<StoredChange> changes) {
      List<Submission> commands = EntryCodec.decode(index, payload).submissions();
      int next = 0;
      for (int ordinal = 0; ordinal < commands.size(); ordinal++) {
        Command command = commands.get(ordinal).command();
        for (int slot = 0; slot < slots(command); slot++) {
          int offset = offsets[next++];
          if (offset != NO_PUT && at(command, slot) instanceof PutOperation put) {
            ValueHeader header =
                new ValueHeader(index, ordinal, time, ValueHeader.NEVER)
                    .withLifespan(put.lifespan(), ValueHeader.NEVER);
            changes.add(
                StoredChange.of(index, offset, put.keyspace(), put.key(), put.value(), header));
          }
        }
      }
    }
  }

  private final Bytes packed;
  private final List<Puts> entries;
  private final long bytes;

  /** Shared by the watches that read this block. Weak, so the collector never copies it. */
  private volatile @Nullable WeakReference<List<StoredChange>> decoded;

  /** Wraps packed changes. If they are malformed, {@link #changes} throws INVALID_ARGUMENT. */
  EncodedChanges(Bytes packed) {
    this(packed, List.of());
  }

  /** Creates a block of the referenced puts and the other changes of consecutive log entries. */
  public EncodedChanges(List<Puts> entries, List<StoredChange> others) {
    this(others.isEmpty() ? Bytes.EMPTY : pack(others), entries);
  }

  private EncodedChanges(Bytes packed, List<Puts> entries) {
    this.packed = packed;
    this.entries = List.copyOf(entries);
    long size = packed.length();
    for (Puts entry : entries) {
      size +=
          FIXED_BYTES
              + UnsafeBytes.array(entry.payload).length
              + (long) Integer.BYTES * entry.offsets.length;
    }
    this.bytes = entries.isEmpty() ? size : size + FIXED_BYTES;
  }

  static Bytes pack(List<StoredChange> changes) {
    BinaryWriter out = new BinaryWriter();
    for (StoredChange change : changes) {
      Response.Changed changed = change.changed();
      out.number(change.keyspace() | (change.knowsPrevious() ? KNOWS_PREVIOUS : 0))
          .number(changed.position())
          .bytes(changed.key())
          .optional(changed.value())
          .version(changed.version())
          .number(changed.millis())
          .optional(changed.previous())
          .flag(changed.isExpiry())
          .number(change.expiresAtMillis());
    }
    return out.finish();
  }

  @Override
  public List<StoredChange> changes() {
    WeakReference<List<StoredChange>> cached = decoded;
    List<StoredChange> changes = cached == null ? null : cached.get();
    if (changes == null) {
      changes = decode();
      decoded = new WeakReference<>(changes);
    }
    return changes;
  }

  private List<StoredChange> decode() {
    List<StoredChange> changes = new ArrayList<>();
    int maxBytes = packed.length();
    BinaryReader in = new BinaryReader(packed, "history");
    while (in.remaining() > 0) {
      long keyspace = in.number();
      Response.Changed changed =
          new Response.Changed(
              in.number(),
              in.bytes("key", maxBytes),
              in.optional("value", maxBytes),
              in.version(),
              in.number(),
              in.optional("previous", maxBytes),
              in.flag("expiry"));
      // Earlier releases set no flag, but a value that they have recorded is right.
      boolean knowsPrevious = (keyspace & KNOWS_PREVIOUS) != 0 || changed.previous() != null;
      changes.add(new StoredChange((int) keyspace, changed, in.number(), knowsPrevious));
    }
    entries.forEach(entry -> entry.addTo(changes));
    if (!packed.isEmpty() && !entries.isEmpty()) {
      changes.sort(Comparator.comparingLong(change -> change.changed().position()));
    }
    return changes;
  }

  @Override
  public long bytes() {
    return bytes;
  }

  /** Copies the bytes, because a view would keep the whole block in memory. */
  @Override
  public Response.Changed detach(Response.Changed changed) {
    return StoredChange.detach(changed);
  }
}
