package dev.quoin.kv.tck.replication;

import java.nio.file.Path;

/** Runs the replication kit on a store without defects. See also {@link StoreMutantsTest}. */
class SingleCopyTest extends ReplicationTck {
  @Override
  protected ReplicatedStore open(Path directory) {
    return new SingleCopy(SingleCopy.Defect.NONE);
  }
}
