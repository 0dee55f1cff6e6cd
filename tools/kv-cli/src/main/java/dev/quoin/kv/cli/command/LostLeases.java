package dev.quoin.kv.cli.command;

/**
 * The step that follows every command that makes a new store from an old one. The new store has no
 * leases, so it would grant a lock whose holder still has a valid lease of the old store.
 */
public final class LostLeases {
  private LostLeases() {}

  /** Prints the step to standard error, which leaves the output that scripts read as it is. */
  public static void printStep(Terminal terminal) {
    terminal
        .err()
        .println(
            "kv: leases and their locks are not copied, so a held lock could be granted again. Before you start the new store, stop the old one, and then stop every process that holds a lease or wait out the longest lease");
  }
}
