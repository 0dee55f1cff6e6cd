package dev.quoin.kv.tck.search;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import java.util.Comparator;

/** A key in a keyspace. */
public record Id(String keyspace, Bytes key) implements Comparable<Id> {
  private static final Comparator<Id> ORDER =
      Comparator.comparing(Id::keyspace).thenComparing(Id::key);

  boolean isIn(String name, KeyRange range) {
    return keyspace.equals(name) && range.contains(key);
  }

  @Override
  public int compareTo(Id other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return keyspace + "/" + Step.show(key);
  }
}
