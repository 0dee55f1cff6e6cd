package dev.quoin.kv.bench.cluster.transactions;

import dev.quoin.kv.Bytes;
import java.sql.ResultSet;
import java.sql.SQLException;

/**
 * A row of {@link Orders}.
 *
 * @param customer has a plain index
 * @param reference has a unique index
 * @param revision the number of times that the row has been updated
 */
record Order(long customer, long reference, long revision, Bytes body) {
  static Order of(long key, long customer, Bytes body) {
    // Reversing the bits scatters the unique values, as random references would be.
    return new Order(customer, Long.reverse(key), 0, body);
  }

  /** Reads a row whose columns are in the order of this record. */
  static Order read(ResultSet row) throws SQLException {
    return new Order(row.getLong(1), row.getLong(2), row.getLong(3), Bytes.copyOf(row.getBytes(4)));
  }

  Order revised() {
    return new Order(customer, reference, revision + 1, body);
  }
}
