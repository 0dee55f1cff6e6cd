package dev.quoin.kv.spi.consensus;

/**
 * Starts one implementation of consensus on a node. Discovered through {@link
 * java.util.ServiceLoader} or supplied explicitly. Thread-safe.
 */
public interface ConsensusFactory {
  /** The name of the implementation that a node uses unless another is chosen. */
  String DEFAULT_NAME = "microraft";

  /**
   * Returns the name of the implementation, as in {@code quoin.cluster.consensus}: 1 to 64 ASCII
   * letters, digits, dots, underscores or hyphens. A node refuses a directory or a peer that has
   * another name, so the name must change if the stored entries or the messages do.
   */
  String name();

  /**
   * Checks that this implementation can run, before the node opens its directory. Does no I/O. By
   * default, does nothing.
   *
   * @throws dev.quoin.kv.KvException {@code UNSUPPORTED}, with the remedy in its message
   */
  default void check() {}

  /**
   * Returns whether a group may have several members, which is the default. If not, a node refuses
   * to found a cluster with others, or to join one.
   */
  default boolean replicates() {
    return true;
  }

  /** Starts the implementation without any groups. The node closes the result. */
  Consensus start(ConsensusContext context);
}
