package dev.quoin.kv.core.operation;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.core.entry.Lifespan;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes and deletes several entries atomically. The last write of a key wins. */
public record BatchOperation(int keyspace, List<Batch.Write> writes) implements Operation {
  /** The size of the shortest encoded write, which bounds the list that decoding allocates. */
  private static final int MIN_WRITE_BYTES = 3;

  public BatchOperation {
    writes = List.copyOf(writes);
  }

  static BatchOperation of(KeyspaceRoute keyspace, Request.Batch batch) {
    List<Batch.Write> writes = batch.batch().writes();
    for (Batch.Write write : writes) {
      KeyspaceLimits.checkEntry(
          keyspace, write.key(), write instanceof Batch.Put put ? put.value() : Bytes.EMPTY);
      keyspace.rule().checkOneRoute(keyspace.name(), writes.get(0).key(), write.key());
    }
    return new BatchOperation(keyspace.number(), writes);
  }

  static BatchOperation decode(BinaryReader in) {
    return decode(in, false);
  }

  static BatchOperation decodeExpiring(BinaryReader in) {
    BatchOperation batch = decode(in, true);
    if (!batch.hasExpiry()) {
      throw in.malformed("an expiring batch has no write with an expiry");
    }
    return batch;
  }

  private static BatchOperation decode(BinaryReader in, boolean hasExpiry) {
    int keyspace = CommandCodec.keyspace(in);
    int count = in.number("writes", 0, in.remaining() / MIN_WRITE_BYTES);
    List<Batch.Write> writes = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      Bytes key = CommandCodec.key(in);
      Bytes value = in.optional("value", CommandCodec.MAX_VALUE_BYTES);
      writes.add(
          value == null
              ? new Batch.Delete(key)
              : new Batch.Put(key, value, hasExpiry ? expiry(in) : Expiry.NEVER));
    }
    return new BatchOperation(keyspace, writes);
  }

  private static Expiry expiry(BinaryReader in) {
    long lifespan = in.number();
    Expiry expiry = Lifespan.toExpiry(lifespan);
    if (Lifespan.of(expiry) != lifespan) {
      throw in.malformed("expiry " + lifespan + " is out of range");
    }
    return expiry;
  }

  @Override
  public Type type() {
    return hasExpiry() ? Type.EXPIRING_BATCH : Type.BATCH;
  }

  private boolean hasExpiry() {
    for (Batch.Write write : writes) {
      if (lifespan(write) != ValueHeader.NEVER) {
        return true;
      }
    }
    return false;
  }

  /** Returns the {@link Lifespan} of a put, or {@link ValueHeader#NEVER} for a delete. */
  public static long lifespan(Batch.Write write) {
    return write instanceof Batch.Put put ? Lifespan.of(put.expiry()) : ValueHeader.NEVER;
  }

  @Override
  public void encodeFields(BinaryWriter out) {
    boolean hasExpiry = hasExpiry();
    out.number(keyspace).number(writes.size());
    for (Batch.Write write : writes) {
      out.bytes(write.key()).optional(write instanceof Batch.Put put ? put.value() : null);
      if (hasExpiry && write instanceof Batch.Put) {
        out.number(lifespan(write));
      }
    }
  }

  @Override
  public boolean addsData() {
    return writes.stream().anyMatch(Batch.Put.class::isInstance);
  }

  @Override
  public void addKeysTo(ReadWriteSet keys) {
    writes.forEach(write -> keys.write(keyspace, write.key()));
  }

  @Override
  public void addCostTo(WriteCost cost) {
    for (Batch.Write write : writes) {
      if (write instanceof Batch.Put put) {
        cost.put(put.key(), put.value().length(), Lifespan.isIndexed(lifespan(put)));
      } else {
        cost.remove(write.key());
      }
    }
  }

  @Override
  public Result execute(WriteView view) {
    int records = writes.size();
    long bytes = 0;
    // Entries are read before any write, because only some views show a command its own changes.
    Map<Bytes, @Nullable ValueHeader> before = new HashMap<>();
    for (Batch.Write write : writes) {
      bytes += WriteView.countedBytes(write.key());
      bytes += write instanceof Batch.Put put ? put.value().length() : 0;
      long lifespan = lifespan(write);
      if (lifespan == Lifespan.KEPT) {
        before.put(write.key(), view.header(keyspace, write.key()));
      } else if (Lifespan.isIndexed(lifespan)) {
        records++;
        bytes += write.key().length();
      }
    }
    if (!view.hasRoom(records, bytes)) {
      return Result.Refused.entryTooLarge();
    }
    ValueHeader stamp = view.stamp();
    for (Batch.Write write : writes) {
      if (write instanceof Batch.Put put) {
        long lifespan = lifespan(put);
        view.write(
            keyspace,
            put.key(),
            put.value(),
            lifespan,
            lifespan == Lifespan.KEPT ? before.get(put.key()) : null,
            stamp);
      } else {
        view.remove(keyspace, write.key());
      }
    }
    return new Result.Written(stamp.version());
  }
}
