package dev.quoin.kv.core.export;

import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.internal.Units;
import java.util.stream.Stream;

/**
 * The beginning or end of a backup, for the log of the store that it reads. It holds no text,
 * because a client sends it.
 *
 * @param bytes the size of a finished backup, including the files that it reuses
 */
@Internal
public record BackupEvent(Stage stage, long entries, long bytes, long addedBytes, long nanos) {
  /** The names are part of the protocol. */
  public enum Stage {
    BEGAN,
    FINISHED,
    FAILED
  }

  private static final int MAX_STAGE_BYTES = 16;

  /** Logs the event. {@code backup} names the backup, as the subject of a sentence. */
  public void log(String backup) {
    System.getLogger("dev.quoin.kv.backup")
        .log(
            stage == Stage.FAILED ? System.Logger.Level.WARNING : System.Logger.Level.INFO,
            backup
                + switch (stage) {
                  case BEGAN -> " began";
                  case FAILED -> " failed after " + Units.seconds(nanos);
                  case FINISHED ->
                      " finished after %s: %s entries in %s, of which %s are new"
                          .formatted(
                              Units.seconds(nanos),
                              entries,
                              Units.size(bytes),
                              Units.size(addedBytes));
                });
  }

  BinaryWriter write(BinaryWriter out) {
    return out.text(stage.name()).number(entries).number(bytes).number(addedBytes).number(nanos);
  }

  static BackupEvent read(BinaryReader in) {
    String name = in.text("stage", MAX_STAGE_BYTES);
    Stage stage =
        Stream.of(Stage.values())
            .filter(each -> each.name().equals(name))
            .findFirst()
            .orElseThrow(() -> in.malformed("unknown stage of a backup"));
    return new BackupEvent(stage, in.number(), in.number(), in.number(), in.number());
  }
}
