package dev.quoin.kv;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * An immutable list of puts and deletes that {@link Keyspace#batch} applies atomically. If a key
 * occurs more than once, its last write wins.
 */
public final class Batch {
  private final List<Write> writes;

  private Batch(List<Write> writes) {
    this.writes = writes;
  }

  /** Returns a new, empty builder. */
  public static Builder builder() {
    return new Builder();
  }

  /** Returns the writes as an unmodifiable list, in the order they were added. */
  public List<Write> writes() {
    return writes;
  }

  /** Returns whether any put has an expiry other than {@link Expiry#NEVER}. */
  public boolean hasExpiry() {
    for (Write write : writes) {
      if (write instanceof Put put && !(put.expiry() instanceof Expiry.Never)) {
        return true;
      }
    }
    return false;
  }

  /** A single write in a batch: a {@link Put} or a {@link Delete}. */
  public sealed interface Write {
    /** Returns the key that this write affects. */
    Bytes key();
  }

  /**
   * A write that stores a value.
   *
   * @param key the key
   * @param value the new value
   * @param expiry when the entry expires
   */
  public record Put(Bytes key, Bytes value, Expiry expiry) implements Write {
    /** Creates a put, throwing {@link NullPointerException} if an argument is null. */
    public Put {
      Objects.requireNonNull(key, "key");
      Objects.requireNonNull(value, "value");
      Objects.requireNonNull(expiry, "expiry");
    }
  }

  /**
   * A write that deletes a key. It has no effect if the key is absent.
   *
   * @param key the key
   */
  public record Delete(Bytes key) implements Write {
    /** Creates a delete, throwing {@link NullPointerException} if the key is null. */
    public Delete {
      Objects.requireNonNull(key, "key");
    }
  }

  /** A builder of batches. Not thread-safe. */
  public static final class Builder {
    private final List<Write> writes = new ArrayList<>();

    private Builder() {}

    /** Adds a put of an entry that never expires. */
    public Builder put(Bytes key, Bytes value) {
      return put(key, value, Expiry.NEVER);
    }

    /**
     * Adds a put of an entry with the given expiry. {@link Expiry#KEPT} keeps the expiration time
     * that the entry had before the batch.
     */
    public Builder put(Bytes key, Bytes value, Expiry expiry) {
      writes.add(new Put(key, value, expiry));
      return this;
    }

    /** Adds a delete of {@code key}. */
    public Builder delete(Bytes key) {
      writes.add(new Delete(key));
      return this;
    }

    /** Returns a batch of the writes added so far. The builder can still be used afterwards. */
    public Batch build() {
      return new Batch(List.copyOf(writes));
    }
  }
}
