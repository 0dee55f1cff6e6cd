package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.ExpiryRead;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A command that reads or writes entries. Each operation is one class with its validation (the
 * factory {@code of}), its log encoding, the keys that it reads and writes, and its execution.
 * Embedded stores and replicas run the same class.
 */
public sealed interface Operation extends Command
    permits Operation.OnKey,
        BatchOperation,
        DeleteRangeOperation,
        TransactOperation,
        WriteAllOperation {
  /** The operations and their numbers in the log. A number is never reused. */
  enum Type {
    PUT(1, PutOperation::decode),
    DELETE(2, DeleteOperation::decode),
    DELETE_RANGE(3, in -> DeleteRangeOperation.decode(in, false)),
    BATCH(4, BatchOperation::decode),
    INCREMENT(7, IncrementOperation::decode),
    APPEND(8, AppendOperation::decode),
    EXPIRE(9, ExpireOperation::decode),
    READ(11, ReadOperation::decode),
    TRANSACT(12, TransactOperation::decode),
    LEASE(22, LeaseOperation::decode),
    EXPIRING_BATCH(25, BatchOperation::decodeExpiring),
    BOUNDED_DELETE_RANGE(32, in -> DeleteRangeOperation.decode(in, true)),
    WRITE_ALL(35, WriteAllOperation::decode),
    READ_EXPIRY(36, ReadExpiryOperation::decode);

    private static final @Nullable Type[] BY_NUMBER = new Type[256];

    static {
      for (Type type : values()) {
        BY_NUMBER[type.number] = type;
      }
    }

    private final int number;

    @SuppressWarnings(
        "ImmutableEnumChecker") // Decoders are references to static methods, and so are immutable.
    private final Function<BinaryReader, Operation> decoder;

    Type(int number, Function<BinaryReader, Operation> decoder) {
      this.number = number;
      this.decoder = decoder;
    }

    static Operation decode(int number, BinaryReader in) {
      Type type = BY_NUMBER[number];
      if (type == null) {
        throw in.malformed("unknown command type " + number);
      }
      return type.decoder.apply(in);
    }

    /** Checks the type first, so that malformed input cannot nest commands without limit. */
    static OnKey decodePutOrDelete(int number, BinaryReader in) {
      if (number != PUT.number && number != DELETE.number) {
        throw in.malformed("command type: " + number + " (expected: PUT or DELETE)");
      }
      return (OnKey) decode(number, in);
    }
  }

  /** An operation on one key. Only these may be the steps of a transaction. */
  sealed interface OnKey extends Operation
      permits AppendOperation,
          DeleteOperation,
          ExpireOperation,
          IncrementOperation,
          LeaseOperation,
          PutOperation,
          ReadExpiryOperation,
          ReadOperation {
    int keyspace();

    Bytes key();

    @Override
    default void addKeysTo(ReadWriteSet keys) {
      keys.write(keyspace(), key());
    }
  }

  /**
   * Validates a write request and returns its operation.
   *
   * @param rangeLimit the maximum number of entries that one range deletion removes
   * @throws KvException INVALID_ARGUMENT or TOO_LARGE if the keyspace rejects a key or value
   */
  static Operation of(KeyspaceRoute keyspace, Request write, int rangeLimit) {
    Operation operation =
        switch (write) {
          case Request.Batch batch -> BatchOperation.of(keyspace, batch);
          case Request.WriteAll all -> WriteAllOperation.of(keyspace, all, (part, valid) -> true);
          case Request.DeleteRange deletion ->
              new DeleteRangeOperation(keyspace.number(), deletion.range(), rangeLimit, true);
          default -> step(keyspace, write);
        };
    if (operation.type() == Type.LEASE) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "a lease edit is allowed only in a transaction");
    }
    return operation;
  }

  /** Like {@link #of}, for one step of a transaction. */
  static OnKey step(KeyspaceRoute keyspace, Request step) {
    Bytes key = Objects.requireNonNull(step.key(), "key");
    KeyspaceLimits.checkKey(keyspace, key);
    return switch (step) {
      case Request.Get _ -> new ReadOperation(keyspace.number(), key);
      case Request.Put put -> PutOperation.of(keyspace, put);
      case Request.Delete delete -> DeleteOperation.of(keyspace, delete);
      case Request.Update update -> edit(keyspace, key, update.edit());
      default -> throw new IllegalArgumentException("not a single-key operation: " + step);
    };
  }

  private static OnKey edit(KeyspaceRoute keyspace, Bytes key, Edit edit) {
    return switch (edit) {
      case Edit.Increment increment -> IncrementOperation.of(keyspace, key, increment);
      case Edit.Append append -> AppendOperation.of(keyspace, key, append);
      case Edit.Expire expire ->
          edit.equals(ExpiryRead.EDIT)
              ? new ReadExpiryOperation(keyspace.number(), key)
              : ExpireOperation.of(keyspace, key, expire);
      case Edit.Lease lease -> new LeaseOperation(keyspace.number(), key, lease);
    };
  }

  Type type();

  /** Writes the fields that the type's decoder reads. */
  void encodeFields(BinaryWriter out);

  @Override
  default void encode(BinaryWriter out) {
    encodeFields(out.octet(type().number));
  }

  @Override
  void addKeysTo(ReadWriteSet keys);

  @Override
  void addCostTo(WriteCost cost);

  /**
   * Executes the operation. The effect and the result must depend only on the operation and the
   * view, or replicas would diverge.
   */
  Result execute(WriteView view);

  /** Returns whether the operation changes at most one engine record, and so needs no batch. */
  default boolean changesOneRecord() {
    return false;
  }
}
