package dev.quoin.kv.core.command;

import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;

/** Makes parts of commands of the parts of a transaction, once their keyspace has been found. */
public final class TransactionTranslator {
  private TransactionTranslator() {}

  /**
   * Returns what carries out a part.
   *
   * @throws dev.quoin.kv.KvException INVALID_ARGUMENT or TOO_LARGE unless the keyspace takes its
   *     key and value
   */
  public static Command step(KeyspaceRoute keyspace, Request part) {
    RequestTranslator.check(keyspace, part);
    if (part instanceof Request.Update update && update.edit() instanceof Edit.Lease lease) {
      return new Command.Lease(keyspace.number(), update.key(), lease);
    }
    return part instanceof Request.Get get
        ? new Command.Read(keyspace.number(), get.key())
        : RequestTranslator.command(keyspace, part, 1);
  }

  /**
   * Returns what must hold, or must not.
   *
   * @throws dev.quoin.kv.KvException INVALID_ARGUMENT or TOO_LARGE if the keyspace has no such key
   */
  public static Precondition check(KeyspaceRoute keyspace, Check check, boolean isNegated) {
    if (check instanceof Check.Unchanged one) {
      RequestTranslator.checkKey(keyspace, one.key());
      Condition condition =
          one.version() == null ? Condition.ABSENT : new Condition.VersionIs(one.version());
      return new Precondition.OfEntry(keyspace.number(), one.key(), condition, isNegated);
    }
    Check.RangeUnchanged range = (Check.RangeUnchanged) check;
    return new Precondition.OfRange(
        keyspace.number(), range.range(), range.count(), range.digest(), isNegated);
  }
}
