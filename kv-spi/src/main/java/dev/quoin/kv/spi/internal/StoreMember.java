package dev.quoin.kv.spi.internal;

/** A keyspace that can tell whether another belongs to the same store. */
public interface StoreMember {
  /** The fact by which a standalone node identifies its store until it restarts. */
  String INSTANCE_FACT = "instance";

  /** May block to ask a node, and fails as any read does. */
  boolean sharesStoreWith(StoreMember other);
}
