package dev.quoin.kv.bench.cluster.transactions;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** A table of orders in one store. Each client is a thread, and passes its own number. */
interface Orders {
  int ROWS_PER_LOOKUP = 10;

  void insert(int client, long key, Order order) throws IOException;

  /** Inserts the rows that a load starts with. */
  void insertAll(Map<Long, Order> rows) throws IOException;

  /** Returns the {@link #ROWS_PER_LOOKUP} orders of a customer that have the highest keys. */
  List<Order> latest(int client, long customer) throws IOException;

  /** Atomically reads an order, and replaces it with {@link Order#revised}. */
  void update(int client, long key) throws IOException;

  /** Counts the orders of a customer. */
  long count(int client, long customer) throws IOException;

  long size() throws IOException;

  /** Returns the sum of all revisions. */
  long revisions() throws IOException;
}
