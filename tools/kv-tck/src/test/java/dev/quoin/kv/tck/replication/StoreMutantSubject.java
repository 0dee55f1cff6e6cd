package dev.quoin.kv.tck.replication;

import java.nio.file.Path;

/** The replication kit, applied to the current mutant. Run only by {@link StoreMutantsTest}. */
final class StoreMutantSubject extends ReplicationTck {
  static volatile SingleCopy.Defect current = SingleCopy.Defect.NONE;

  @Override
  protected ReplicatedStore open(Path directory) {
    return new SingleCopy(current);
  }
}
