package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.entry.Lifespan;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.util.List;

/**
 * Changes the expiry of an existing entry.
 *
 * @param lifespan the new expiry, as encoded by {@link Lifespan}
 * @param when the condition on the current expiry
 * @param limitBytes the keyspace's maximum value size
 */
public record ExpireOperation(
    int keyspace, Bytes key, long lifespan, Edit.When when, int limitBytes)
    implements Operation.OnKey {
  private static final List<Edit.When> WHEN = List.of(Edit.When.values());

  static ExpireOperation of(KeyspaceRoute keyspace, Bytes key, Edit.Expire edit) {
    return new ExpireOperation(
        keyspace.number(),
        key,
        Lifespan.of(edit.expiry()),
        edit.when(),
        keyspace.valueLimitBytes());
  }

  static ExpireOperation decode(BinaryReader in) {
    return new ExpireOperation(
        CommandCodec.keyspace(in),
        CommandCodec.key(in),
        in.number(),
        WHEN.get(in.number("condition", 0, WHEN.size() - 1)),
        in.number("limit", 0, CommandCodec.MAX_VALUE_BYTES));
  }

  @Override
  public Type type() {
    return Type.EXPIRE;
  }

  @Override
  public void encodeFields(BinaryWriter out) {
    out.number(keyspace).bytes(key).number(lifespan).number(WHEN.indexOf(when)).number(limitBytes);
  }

  @Override
  public boolean addsData() {
    return true;
  }

  @Override
  public void addCostTo(WriteCost cost) {
    cost.put(key, 0, Lifespan.isIndexed(lifespan));
    cost.rewrite(limitBytes);
  }

  @Override
  public Result execute(WriteView view) {
    StoredEntry before = view.find(keyspace, key);
    if (before == null) {
      return new Result.Updated(null, 0);
    }
    long current = before.header().expiresAtMillis();
    long wanted = view.stamp().withLifespan(lifespan, current).expiresAtMillis();
    return holds(current, wanted)
        ? Result.updated(view.write(keyspace, key, before.value(), lifespan, before.header()), 0)
        : new Result.Updated(null, 0);
  }

  private boolean holds(long current, long wanted) {
    return switch (when) {
      case ALWAYS -> true;
      case IF_NONE -> current == ValueHeader.NEVER;
      case IF_ANY -> current != ValueHeader.NEVER;
      case IF_LATER -> end(wanted) > end(current);
      case IF_EARLIER -> end(wanted) < end(current);
    };
  }

  private static long end(long expiry) {
    return expiry == ValueHeader.NEVER ? Long.MAX_VALUE : expiry;
  }
}
