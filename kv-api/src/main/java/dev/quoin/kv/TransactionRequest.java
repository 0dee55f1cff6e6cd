package dev.quoin.kv;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An immutable compare-then-else transaction for {@link Kv#transact(TransactionRequest)}. If all
 * its comparisons are true, the store executes one list of operations, and otherwise the
 * alternative list.
 *
 * <pre>{@code
 * TransactionRequest.builder()
 *     .ifAbsent("orders", id)
 *     .then(Operation.put("orders", id, order))
 *     .otherwise(Operation.get("orders", id))
 *     .build();
 * }</pre>
 */
public final class TransactionRequest {
  private final List<Comparison> comparisons;
  private final List<Operation> operations;
  private final List<Operation> alternative;

  private TransactionRequest(Builder builder) {
    this.comparisons = List.copyOf(builder.comparisons);
    this.operations = List.copyOf(builder.operations);
    this.alternative = List.copyOf(builder.alternative);
  }

  /** Returns a new, empty builder. */
  public static Builder builder() {
    return new Builder();
  }

  /** Returns the comparisons that decide which operations are executed. */
  public List<Comparison> comparisons() {
    return comparisons;
  }

  /** Returns the operations that are executed, in order, if all comparisons are true. */
  public List<Operation> operations() {
    return operations;
  }

  /** Returns the operations that are executed, in order, if any comparison is false. */
  public List<Operation> alternative() {
    return alternative;
  }

  /**
   * A condition on the version of one entry.
   *
   * @param keyspace the name of the keyspace
   * @param key the key
   * @param version the version that the entry must have, or {@code null} if the key must be absent
   */
  public record Comparison(String keyspace, Bytes key, @Nullable Version version) {
    /** Creates a comparison, throwing {@link NullPointerException} for a null keyspace or key. */
    public Comparison {
      Objects.requireNonNull(keyspace, "keyspace");
      Objects.requireNonNull(key, "key");
    }
  }

  /**
   * A read or write of one key. A read sees the writes of earlier operations in the list, with the
   * placeholder version 0.0.
   */
  public sealed interface Operation {
    /** Returns the name of the keyspace. */
    String keyspace();

    /** Returns the key. */
    Bytes key();

    /** Returns an operation that reads an entry into {@link TransactionResult#entries}. */
    static Operation get(String keyspace, Bytes key) {
      return new Get(keyspace, key);
    }

    /** Returns an operation that writes a value that never expires. */
    static Operation put(String keyspace, Bytes key, Bytes value) {
      return put(keyspace, key, value, Expiry.NEVER);
    }

    /** Returns an operation that writes a value with the given expiry. */
    static Operation put(String keyspace, Bytes key, Bytes value, Expiry expiry) {
      return new Put(keyspace, key, value, expiry);
    }

    /** Returns an operation that deletes an entry if it exists. */
    static Operation delete(String keyspace, Bytes key) {
      return new Delete(keyspace, key);
    }

    /** Returns an operation that adds to a counter, like {@link Keyspace#increment}. */
    static Operation increment(String keyspace, Bytes key, long delta) {
      return new Increment(keyspace, key, delta);
    }
  }

  /** An operation that reads an entry. */
  public record Get(String keyspace, Bytes key) implements Operation {}

  /** An operation that writes a value with the given expiry. */
  public record Put(String keyspace, Bytes key, Bytes value, Expiry expiry) implements Operation {}

  /** An operation that deletes an entry if it exists. */
  public record Delete(String keyspace, Bytes key) implements Operation {}

  /** An operation that adds {@code delta} to a counter, like {@link Keyspace#increment}. */
  public record Increment(String keyspace, Bytes key, long delta) implements Operation {}

  /** A builder of transaction requests. Not thread-safe. */
  public static final class Builder {
    private final List<Comparison> comparisons = new ArrayList<>();
    private final List<Operation> operations = new ArrayList<>();
    private final List<Operation> alternative = new ArrayList<>();

    private Builder() {}

    /** Adds a comparison that is true if the entry exists and has the given version. */
    public Builder ifVersion(String keyspace, Bytes key, Version version) {
      comparisons.add(new Comparison(keyspace, key, Objects.requireNonNull(version, "version")));
      return this;
    }

    /** Adds a comparison that is true if the key is absent. */
    public Builder ifAbsent(String keyspace, Bytes key) {
      comparisons.add(new Comparison(keyspace, key, null));
      return this;
    }

    /** Adds operations to execute if all comparisons are true. */
    public Builder then(Operation... added) {
      operations.addAll(List.of(added));
      return this;
    }

    /** Adds operations to execute if any comparison is false. */
    public Builder otherwise(Operation... added) {
      alternative.addAll(List.of(added));
      return this;
    }

    /** Returns a request with the comparisons and operations added so far. */
    public TransactionRequest build() {
      return new TransactionRequest(this);
    }
  }
}
