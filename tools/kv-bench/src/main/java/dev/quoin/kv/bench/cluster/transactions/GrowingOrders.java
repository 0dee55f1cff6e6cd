package dev.quoin.kv.bench.cluster.transactions;

import java.io.IOException;
import java.util.List;

/** What {@link OrderLoads} needs of a table. Each client is a thread, and passes its own number. */
interface GrowingOrders {
  int ROWS_PER_LOOKUP = 10;

  void insert(int client, long key, Order order) throws IOException;

  /** Returns the {@link #ROWS_PER_LOOKUP} orders of a customer that have the highest keys. */
  List<Order> latest(int client, long customer) throws IOException;

  long size() throws IOException;
}
