package dev.quoin.kv.bench.cluster.transactions;

import java.io.IOException;
import java.util.Map;

/** A table of orders that {@link FixedTableLoads} can use too. */
interface Orders extends GrowingOrders {
  /** Inserts the rows that a load starts with. */
  void insertAll(Map<Long, Order> rows) throws IOException;

  /** Atomically reads an order, and replaces it with {@link Order#revised}. */
  void update(int client, long key) throws IOException;

  /** Counts the orders of a customer. */
  long count(int client, long customer) throws IOException;

  /** Returns the sum of all revisions. */
  long revisions() throws IOException;
}
