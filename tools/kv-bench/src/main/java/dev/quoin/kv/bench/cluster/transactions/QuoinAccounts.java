package dev.quoin.kv.bench.cluster.transactions;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Transaction;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The accounts of {@link Transfers} in one shard.
 *
 * @param stores the connections, which the clients share evenly
 * @param readsBalances whether a transfer reads and writes both balances, instead of calling {@code
 *     tryDecrement} and {@code increment}
 */
record QuoinAccounts(List<Kv> stores, boolean readsBalances) implements Transfers.Accounts {
  private static final String KEYSPACE = "accounts";

  static void open(Kv kv) {
    for (int i = 0; i < Transfers.ACCOUNTS; i++) {
      kv.keyspace(KEYSPACE).put(key(i), Codec.int64().encode(Transfers.OPENING_BALANCE));
    }
  }

  private static Bytes key(int account) {
    return utf8("account-" + account);
  }

  @Override
  public boolean transfer(int client, int from, int to, long amount) {
    return stores
        .get(client % stores.size())
        .transact(tx ->
            readsBalances
                ? byReading(tx, key(from), key(to), amount)
                : byDecrementing(tx, key(from), key(to), amount));
  }

  private static boolean byReading(Transaction tx, Bytes from, Bytes to, long amount) {
    Map<Bytes, Entry> both = tx.getAll(KEYSPACE, List.of(from, to));
    long left = number(both.get(from)) - amount;
    if (left < 0) {
      return false;
    }
    tx.put(KEYSPACE, from, Codec.int64().encode(left));
    tx.put(KEYSPACE, to, Codec.int64().encode(number(both.get(to)) + amount));
    return true;
  }

  private static boolean byDecrementing(Transaction tx, Bytes from, Bytes to, long amount) {
    if (!tx.tryDecrement(KEYSPACE, from, amount)) {
      return false;
    }
    tx.increment(KEYSPACE, to, amount);
    return true;
  }

  @Override
  public long balance(int account) {
    return number(stores.get(0).keyspace(KEYSPACE).get(key(account)).orElse(null));
  }

  private static long number(@Nullable Entry entry) {
    return entry == null ? 0 : Codec.int64().decode(entry.value());
  }
}
