package dev.quoin.kv.cli.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import java.io.PrintStream;

/** Where {@code kv load} keeps the positions from which interrupted loads resume. */
public final class LoadCheckpoints {
  /** The keyspace of checkpoints, keyed by target keyspace and real path of the file. */
  public static final String KEYSPACE = "_load";

  private LoadCheckpoints() {}

  /** Returns how the keys of the checkpoints of loads into a keyspace begin. */
  public static Bytes prefix(String keyspace) {
    return Bytes.utf8(keyspace + " ");
  }

  /**
   * Makes the interrupted loads into a keyspace start again, if the user is authorized to. A
   * failure is only a warning, because a restore must succeed while other shards are down.
   */
  public static void discard(Kv kv, String keyspace, PrintStream err) {
    KeyRange range = KeyRange.prefix(prefix(keyspace));
    try {
      if (kv.keyspaces().contains(KEYSPACE) && kv.keyspace(KEYSPACE).count(range) > 0) {
        kv.keyspace(KEYSPACE).deleteRange(range);
      }
    } catch (KvException e) {
      if (e.code() != ErrorCode.FORBIDDEN) {
        err.printf(
            "kv: warning: cannot discard the checkpoints of kv load (%s); if a load into keyspace %s was interrupted, repeat it with --restart%n",
            e.getMessage(), keyspace);
      }
    }
  }
}
