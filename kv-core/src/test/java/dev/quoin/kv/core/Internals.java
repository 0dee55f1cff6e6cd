package dev.quoin.kv.core;

import dev.quoin.kv.internal.transaction.TransactionalStore;

/** Gives the tests of other packages the parts of a store. */
public final class Internals {
  private Internals() {}

  public static TransactionalStore transactions(EmbeddedKv kv) {
    return new EmbeddedTransactions(kv.store());
  }
}
