package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.KeyHash;
import dev.quoin.kv.spi.storage.EngineLimits;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The leases of a store or shard. They are stored in the table of {@link ExpiryIndex}, after all
 * its records, and their changes are not reported to watches.
 *
 * <pre>
 * key                                 value
 * FE | keyspace                       the last fencing token
 * FF | keyspace | lease               end in ms | number | span, if any | where pruning continues
 * FF | keyspace | lease | entry key   a member; long keys are cut as in ExpiryIndex
 * </pre>
 *
 * <p>The header of an entry names its lease, and readers look the lease up. Members exist only so
 * that the entries can be found and removed after the lease has ended. Like an entry, a lease has a
 * record in the expiry index that falls due at its end.
 */
public final class LeaseIndex {
  private static final int INDEX = ExpiryIndex.KEYSPACE;
  private static final byte TOKEN = (byte) 0xFE;
  private static final byte LEASE = (byte) 0xFF;
  private static final int LEASE_KEY_BYTES = 1 + Integer.BYTES + Long.BYTES;
  private static final int MAX_MEMBER_BYTES = EngineLimits.GUARANTEED_KEY_BYTES - LEASE_KEY_BYTES;

  /** How many members a renewal checks for entries that were overwritten or deleted. */
  private static final int PRUNED_PER_RENEWAL = 64;

  private static final int REAPED_PER_STEP = 500;

  /** A record of the expiry index holds a long key in full, so a step takes fewer of those. */
  private static final int REAPED_KEY_BYTES = REAPED_PER_STEP * EngineLimits.GUARANTEED_KEY_BYTES;

  /** The most that an edit changes, apart from the value of the entry that it attaches. */
  static final long MAX_EDIT_BYTES = (PRUNED_PER_RENEWAL + 4L) * EngineLimits.GUARANTEED_KEY_BYTES;

  /**
   * The value of a lease's record.
   *
   * @param span 0, or the shard count of the pool before the first split that this record crossed.
   *     All descendants of that shard have the record, and a renewal must reach each of them
   */
  private record State(long endMillis, long number, int span, Bytes pruneFrom) {
    private static final int FIXED_BYTES = 2 * Long.BYTES;

    static State of(Bytes value) {
      ByteBuffer fields = value.asByteBuffer();
      // A member's key starts with LEASE, and a shard count never does.
      boolean hasSpan = value.length() > FIXED_BYTES && value.byteAt(FIXED_BYTES) != LEASE;
      return new State(
          fields.getLong(),
          fields.getLong(),
          hasSpan ? fields.getShort() : 0,
          Bytes.copyOf(fields));
    }

    State until(long end, Bytes nextToPrune) {
      return new State(end, number, span, nextToPrune);
    }

    Bytes encode() {
      ByteBuffer fields =
          ByteBuffer.allocate(FIXED_BYTES + Short.BYTES).putLong(endMillis).putLong(number);
      if (span != 0) {
        fields.putShort((short) span);
      }
      return Bytes.copyOf(fields.flip()).concat(pruneFrom);
    }
  }

  private LeaseIndex() {}

  /** Returns the key of a lease's record. */
  public static Bytes key(int keyspace, long lease) {
    return Bytes.copyOf(
        ByteBuffer.allocate(LEASE_KEY_BYTES).put(LEASE).putInt(keyspace).putLong(lease).flip());
  }

  /** Returns the index key that an operation must lock in addition to its entry's key. */
  public static Bytes lockedBy(LeaseOperation command) {
    return command.edit().action() == Edit.Lease.Action.TOKEN
        ? Bytes.copyOf(
            ByteBuffer.allocate(1 + Integer.BYTES).put(TOKEN).putInt(command.keyspace()).flip())
        : key(command.keyspace(), command.edit().id());
  }

  /** Returns when a lease ends, in milliseconds since 1970; 1 if it has no record. */
  public static long endMillis(@Nullable StoredEntry record) {
    return record == null ? 1 : State.of(record.value()).endMillis();
  }

  /**
   * Executes an operation. If the lease has ended, the result is 0 instead of a failure, because
   * the operation may be a step of a prepared transaction, which must be able to commit.
   */
  static Result execute(LeaseOperation command, WriteView view) {
    StoredEntry entry =
        command.edit().action() == Edit.Lease.Action.ATTACH
            ? view.find(command.keyspace(), command.key())
            : null;
    long bytes = (entry == null ? 0 : entry.value().length()) + MAX_EDIT_BYTES;
    if (!view.hasRoom(PRUNED_PER_RENEWAL + 4, bytes)) {
      return Result.Refused.entryTooLarge();
    }
    long number =
        switch (command.edit().action()) {
          case ATTACH -> attach(command, entry, view);
          case RENEW -> renew(command, view);
          case RELEASE -> release(command, view);
          case TOKEN -> token(command, view);
        };
    Edit.Lease.Action action = command.edit().action();
    boolean renews = action == Edit.Lease.Action.ATTACH || action == Edit.Lease.Action.RENEW;
    State state = renews && number != 0 ? state(lockedBy(command), view) : null;
    return new Result.Updated(
        state == null || state.span() == 0 ? null : new Version(state.span(), 0), number);
  }

  /**
   * Returns the span of the record that a lease edit has renewed, or 0 if it has none. A lease edit
   * has no version to return, so its response carries the span there.
   */
  public static int span(Response.Updated renewed) {
    return renewed.version() == null ? 0 : (int) renewed.version().index();
  }

  /** Returns the value of a lease's record after the split of a pool of {@code shards}. */
  static Bytes spanning(Bytes value, int shards) {
    State state = State.of(value);
    return state.span() != 0
        ? value
        : new State(state.endMillis(), state.number(), shards, state.pruneFrom()).encode();
  }

  /** Returns whether a key of the index is that of a lease's own record. */
  public static boolean isLease(Bytes key) {
    return key.byteAt(0) == LEASE && key.length() == LEASE_KEY_BYTES;
  }

  /** Returns the id of the lease that a member belongs to. */
  static long ownerOf(Bytes member) {
    return member.asByteBuffer().getLong(1 + Integer.BYTES);
  }

  static int keyspaceOf(Bytes lease) {
    return lease.asByteBuffer().getInt(1);
  }

  /**
   * Returns the entry that a record of the index is about, or null if it is about a lease or token.
   */
  static ExpiryIndex.@Nullable Place entryOf(Bytes key, Bytes value) {
    if (key.byteAt(0) == TOKEN || isLease(key)) {
      return null;
    }
    if (key.byteAt(0) == LEASE) {
      return new ExpiryIndex.Place(
          keyspaceOf(key), value.isEmpty() ? key.slice(LEASE_KEY_BYTES, key.length()) : value);
    }
    ExpiryIndex.Place place = ExpiryIndex.place(key, value);
    return place.keyspace() == INDEX ? null : place;
  }

  private static long attach(LeaseOperation command, @Nullable StoredEntry entry, WriteView view) {
    Bytes lease = lockedBy(command);
    State state = state(lease, view);
    if (state == null) {
      // Shards share no keys, so the key's hash gives each shard's record a different number.
      state = new State(0, KeyHash.of(command.key()) >>> 1 | 1, 0, Bytes.EMPTY);
    } else if (state.endMillis() <= now(view)) {
      view.remove(command.keyspace(), command.key());
      return 0;
    }
    if (entry != null) {
      view.put(
          command.keyspace(),
          command.key(),
          entry.value(),
          view.stamp().ownedBy(command.edit().id()));
      Bytes wholeKey = command.key().length() > MAX_MEMBER_BYTES ? command.key() : Bytes.EMPTY;
      view.put(INDEX, member(lease, command.key()), wholeKey, view.stamp());
    }
    long end = Math.max(state.endMillis(), now(view) + command.edit().millis());
    if (end != state.endMillis()) {
      save(lease, state.until(end, state.pruneFrom()), view);
    }
    return state.number();
  }

  private static long renew(LeaseOperation command, WriteView view) {
    Bytes lease = lockedBy(command);
    State state = state(lease, view);
    if (state == null || state.endMillis() <= now(view)) {
      return 0;
    }
    Bytes pruneFrom = prune(command, lease, state.pruneFrom(), view);
    save(lease, state.until(now(view) + command.edit().millis(), pruneFrom), view);
    return state.number();
  }

  /** Removes members whose entry the lease no longer owns. Returns where to continue. */
  private static Bytes prune(LeaseOperation command, Bytes lease, Bytes from, WriteView view) {
    List<Bytes> members = members(lease, from, PRUNED_PER_RENEWAL, view);
    for (Bytes member : members) {
      if (!owns(command, entryKey(member, view), view)) {
        view.remove(INDEX, member);
      }
    }
    return members.size() < PRUNED_PER_RENEWAL ? Bytes.EMPTY : members.getLast();
  }

  private static long release(LeaseOperation command, WriteView view) {
    boolean isOwner = owns(command, command.key(), view);
    if (isOwner) {
      view.remove(command.keyspace(), command.key());
      view.remove(INDEX, member(lockedBy(command), command.key()));
    }
    return isOwner ? 1 : 0;
  }

  private static boolean owns(LeaseOperation command, Bytes key, WriteView view) {
    StoredEntry entry = view.find(command.keyspace(), key);
    return entry != null && entry.header().lease() == command.edit().id();
  }

  private static long token(LeaseOperation command, WriteView view) {
    Bytes key = lockedBy(command);
    StoredEntry last = view.find(INDEX, key);
    long token =
        Math.max(now(view) * 1_000, last == null ? 0 : last.value().asByteBuffer().getLong() + 1);
    view.put(
        INDEX,
        key,
        Bytes.copyOf(ByteBuffer.allocate(Long.BYTES).putLong(token).flip()),
        view.stamp());
    return token;
  }

  /**
   * Performs one cleanup step for a lease whose record in the expiry index is due. Its members
   * become index records that are due at once. The lease's own record is removed last, after its
   * entries, so that attaching to the same id cannot revive them.
   *
   * @param view a view of which only the expiry index is used
   * @return whether another step is needed
   */
  static boolean reap(Bytes lease, WriteView view) {
    State state = state(lease, view);
    long now = now(view);
    if (state == null || state.endMillis() > now) {
      return false;
    }
    List<Bytes> members = members(lease, Bytes.EMPTY, REAPED_PER_STEP, view);
    if (members.isEmpty()) {
      view.remove(INDEX, lease);
      return false;
    }
    int keyspace = keyspaceOf(lease);
    long keyBytes = 0;
    for (Bytes member : members) {
      Bytes key = entryKey(member, view);
      keyBytes += key.length();
      if (keyBytes > REAPED_KEY_BYTES) {
        break;
      }
      view.put(
          INDEX, ExpiryIndex.key(keyspace, key, now, now), ExpiryIndex.value(key), view.stamp());
      view.remove(INDEX, member);
    }
    view.put(INDEX, ExpiryIndex.key(INDEX, lease, now + 1, now), Bytes.EMPTY, view.stamp());
    return true;
  }

  /** Returns the maximum number of bytes that one call of {@link #reap} changes. */
  public static long maxReapBytes() {
    return REAPED_PER_STEP * 4L * EngineLimits.GUARANTEED_KEY_BYTES;
  }

  /**
   * Extends the leases that are alive at the hybrid time {@code from} by a clock jump to {@code
   * to}, so that each keeps its remaining time.
   *
   * @param view a view of which only the expiry index is used
   * @param limit the maximum number of leases to extend
   */
  public static void extend(long from, long to, int limit, WriteView view) {
    long before = HybridLogicalClock.millis(from);
    long jump = HybridLogicalClock.millis(to) - before;
    Bytes next = Bytes.copyOf(new byte[] {LEASE});
    for (int extended = 0; next != null && extended < limit; ) {
      Bytes lease;
      try (WriteView.Keys keys = view.keys(INDEX, new KeyRange(next, null))) {
        if (!keys.next()) {
          return;
        }
        lease = keys.key().slice(0, LEASE_KEY_BYTES);
      }
      State state = state(lease, view);
      if (state != null && state.endMillis() > before) {
        save(lease, state.until(state.endMillis() + jump, state.pruneFrom()), view);
        extended++;
      }
      next = KeyRange.prefix(lease).to();
    }
  }

  private static long now(WriteView view) {
    return HybridLogicalClock.millis(view.stamp().timestamp());
  }

  private static @Nullable State state(Bytes lease, WriteView view) {
    StoredEntry record = view.find(INDEX, lease);
    return record == null ? null : State.of(record.value());
  }

  private static void save(Bytes lease, State state, WriteView view) {
    view.put(INDEX, lease, state.encode(), view.stamp());
    view.put(
        INDEX,
        ExpiryIndex.key(INDEX, lease, state.endMillis(), now(view)),
        Bytes.EMPTY,
        view.stamp());
  }

  private static Bytes member(Bytes lease, Bytes key) {
    if (key.length() <= MAX_MEMBER_BYTES) {
      return lease.concat(key);
    }
    Bytes hash = Bytes.copyOf(ByteBuffer.allocate(Long.BYTES).putLong(KeyHash.of(key)).flip());
    return lease.concat(key.slice(0, MAX_MEMBER_BYTES - Long.BYTES)).concat(hash);
  }

  private static Bytes entryKey(Bytes member, WriteView view) {
    StoredEntry record =
        member.length() < EngineLimits.GUARANTEED_KEY_BYTES ? null : view.find(INDEX, member);
    return record == null || record.value().isEmpty()
        ? member.slice(LEASE_KEY_BYTES, member.length())
        : record.value();
  }

  private static List<Bytes> members(Bytes lease, Bytes after, int limit, WriteView view) {
    KeyRange range =
        new KeyRange(KeyRange.after(after.isEmpty() ? lease : after), KeyRange.prefix(lease).to());
    List<Bytes> members = new ArrayList<>();
    try (WriteView.Keys keys = view.keys(INDEX, range)) {
      while (members.size() < limit && keys.next()) {
        members.add(keys.key());
      }
    }
    return members;
  }
}
