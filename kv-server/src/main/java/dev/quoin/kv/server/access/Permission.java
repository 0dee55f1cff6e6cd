package dev.quoin.kv.server.access;

/** A permission that a role can grant. */
public enum Permission {
  /** Allows reading and counting entries, and reading their expiry times. */
  READ,
  /** Allows writing and deleting entries. */
  WRITE,
  /**
   * Allows creating, dropping and bounding keyspaces and, on {@code *}, managing the cluster and
   * users.
   */
  ADMIN
}
