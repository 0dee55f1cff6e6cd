package dev.quoin.kv.records;

import static dev.quoin.kv.Bytes.utf8;
import static java.util.Objects.requireNonNull;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.TupleCodec;
import dev.quoin.kv.internal.text.Escapes;
import dev.quoin.kv.spi.runtime.Platform;
import java.util.List;

/**
 * Tables and work queues under one key prefix of one keyspace. They share a shard, a grant and a
 * backup, and a transaction on them needs no two-phase commit.
 *
 * <pre>{@code
 * RecordStore shop = RecordStore.of(kv, "shop");
 * Table<Long, Order> orders = shop.table("orders", Long.class, JsonCodec.of(Order.class), BY_CUSTOMER);
 * WorkQueue<Mail> mails = shop.queue("mails", JsonCodec.of(Mail.class));
 *
 * kv.transact(tx -> {
 *   orders.in(tx).insert(17L, order);
 *   return mails.in(tx).add(new Mail(order.customer()));
 * });
 * }</pre>
 *
 * <p>Instances are thread-safe and hold no resources. Only {@link #drop} and the methods that list
 * names do I/O. The keyspace must support transactions and have no {@linkplain Kv#setCapacity
 * capacity}; otherwise writes fail.
 */
public final class RecordStore {
  private static final int MAX_NAME_BYTES = 200;

  final StoreContext context;

  private RecordStore(StoreContext context) {
    this.context = context;
  }

  /** Returns the record store with the given name, in the keyspace of the same name. */
  public static RecordStore of(Kv kv, String name) {
    return of(kv, name, name);
  }

  /**
   * Returns one of several record stores in a keyspace, such as that of a tenant. If the keyspace
   * has the route rule {@code tag}, its record stores are spread over the shards.
   *
   * <p>With the rule {@code whole}, tables are slow, because nearly every write spans shards. A
   * scan also sees each shard at its own instant, so use a transaction there for a lookup or {@link
   * Selection#deleteAll} that must not miss a row whose index value changes.
   *
   * @param name 1 to 200 bytes of UTF-8, without braces
   * @throws IllegalArgumentException if the name is invalid
   */
  public static RecordStore of(Kv kv, String keyspace, String name) {
    if (name.isEmpty()
        || name.contains("{")
        || name.contains("}")
        || utf8(name).length() > MAX_NAME_BYTES) {
      throw new IllegalArgumentException(
          "record store name: \"%s\" (expected: 1 to %s bytes without braces)"
              .formatted(Escapes.of(name), MAX_NAME_BYTES));
    }
    return new RecordStore(new StoreContext(kv, kv.keyspace(keyspace), name, Platform.system()));
  }

  /**
   * Returns the names of the record stores that have data in a keyspace, with one read for each.
   */
  public static List<String> names(Kv kv, String keyspace) {
    return StoredNames.ofStores(kv.keyspace(keyspace)).stream().sorted().toList();
  }

  /**
   * Returns this record store with another clock, scheduler and source of randomness, for tests.
   */
  public RecordStore withPlatform(Platform platform) {
    return new RecordStore(
        new StoreContext(
            context.kv(),
            context.keyspace(),
            context.name(),
            requireNonNull(platform, "platform")));
  }

  /**
   * Returns a table, which its first write creates.
   *
   * @param name 1 to 64 characters from {@code A-Z a-z 0-9 . _ -}
   * @param keyType any type that {@link TupleCodec} accepts as a component
   * @param indexes all indexes of the table; see {@link Table} for adding and removing one
   * @throws IllegalArgumentException if the name or the key type is invalid, or two indexes have
   *     the same name and version
   */
  @SafeVarargs
  @SuppressWarnings("varargs") // The array is only copied.
  public final <K, V> Table<K, V> table(
      String name, Class<K> keyType, Codec<V> codec, Index<V, ?>... indexes) {
    return new Table<>(new TableLayout<>(context, name, keyType, codec, List.of(indexes)));
  }

  /**
   * Returns a work queue.
   *
   * @param name 1 to 64 characters from {@code A-Z a-z 0-9 . _ -}
   * @throws IllegalArgumentException if the name is invalid
   */
  public <T> WorkQueue<T> queue(String name, Codec<T> codec) {
    return new WorkQueue<>(new QueueLayout(context, name), requireNonNull(codec, "codec"));
  }

  /**
   * Returns a recurring task.
   *
   * @param name 1 to 64 characters from {@code A-Z a-z 0-9 . _ -}
   * @throws IllegalArgumentException if the name is invalid
   */
  public RecurringTask task(String name, Schedule schedule) {
    return new RecurringTask(
        QueueLayout.ofTask(context, name), requireNonNull(schedule, "schedule"));
  }

  /**
   * Returns a sequence, which its first number creates.
   *
   * @param name 1 to 64 characters from {@code A-Z a-z 0-9 . _ -}
   * @throws IllegalArgumentException if the name is invalid
   */
  public Sequence sequence(String name) {
    return new Sequence(context, name, null);
  }

  /**
   * Returns a set of counters, each of which its first write creates.
   *
   * @param name 1 to 64 characters from {@code A-Z a-z 0-9 . _ -}
   * @param keyType any type that {@link TupleCodec} accepts as a component
   * @throws IllegalArgumentException if the name or the key type is invalid
   */
  public <K> Counters<K> counters(String name, Class<K> keyType) {
    return new Counters<>(context, name, keyType);
  }

  /** Returns the names of the tables that were written and not dropped, even if they are empty. */
  public List<String> tables() {
    return StoredNames.withSuffix(StoredNames.ofComponents(context), TableLayout.LIST_SUFFIX);
  }

  /** Returns the names of the queues that have jobs or dead letters. */
  public List<String> queues() {
    return StoredNames.withSuffix(
        StoredNames.ofComponents(context), QueueLayout.QUEUE_STATE_SUFFIX);
  }

  /**
   * Deletes all tables, queues, tasks, sequences and counters, and any other key with this store's
   * prefix, whatever their size. Stop the store's writers and workers first. If this call fails,
   * repeat it; see {@link Table#drop}.
   */
  public void drop() {
    List<String> components = StoredNames.ofComponents(context);
    // Without its entry in a due list, no job starts while its payload is being deleted.
    components.stream()
        .filter(QueueLayout::isDueList)
        .forEach(dueList -> context.deleteRange(Keys.under(context.key(dueList))));
    StoredNames.withSuffix(components, TableLayout.LIST_SUFFIX)
        .forEach(name -> table(name, Bytes.class, Codec.bytes()).drop());
    context.deleteRange(KeyRange.prefix(context.prefix()));
  }

  @Override
  public String toString() {
    return "RecordStore[" + Escapes.of(context.name()) + " in " + context.keyspace().name() + "]";
  }
}
