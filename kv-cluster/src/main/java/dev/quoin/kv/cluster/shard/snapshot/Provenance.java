package dev.quoin.kv.cluster.shard.snapshot;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.routing.Names;
import org.jspecify.annotations.Nullable;

/**
 * How far a replica's engine counts as evidence in a comparison.
 *
 * @param engine the number of the engine, which changes when a snapshot replaces it
 * @param copyOf the node whose data this engine is a copy of, directly or not; null if it has
 *     applied the log by itself, or if a comparison has confirmed it since
 * @param isDisputed whether replicas differed in the last comparison, and no majority decided
 */
public record Provenance(long engine, @Nullable String copyOf, boolean isDisputed) {
  /** Stands for a replica of a release that keeps no such record. */
  public static final Provenance UNKNOWN = new Provenance(0, null, false);

  /** Returns the node whose opinion this engine represents, given the node that holds it. */
  public String origin(String holder) {
    return copyOf == null ? holder : copyOf;
  }

  public Bytes encode() {
    return new BinaryWriter()
        .number(engine)
        .text(copyOf == null ? "" : copyOf)
        .flag(isDisputed)
        .finish();
  }

  public static Provenance decode(Bytes input) {
    BinaryReader in = new BinaryReader(input, "provenance");
    long engine = in.number();
    String copyOf = in.text("origin", NodeId.MAX_BYTES);
    if (!copyOf.isEmpty()) {
      Names.check("origin", copyOf); // it becomes part of a file name
    }
    return new Provenance(engine, copyOf.isEmpty() ? null : copyOf, in.flag("disputed"));
  }
}
