package dev.quoin.kv.consensus.raft.loop;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import io.microraft.RaftNode;
import java.lang.module.ModuleDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * Checks that MicroRaft has the version for which this package is written. The adapters rely on its
 * internals and on its fixes, so another version may link and still lose acknowledged writes.
 */
public final class MicroRaftVersion {
  /** Before you change this, review docs/internals/replication-microraft.md. */
  static final String REQUIRED = "0.9";

  /** A class that earlier versions lack. Their manifests name no version. */
  private static final String NEW_CLASS = "io.microraft.exception.RaftNodeFatalException";

  private MicroRaftVersion() {}

  /**
   * Checks the MicroRaft in use. A later version goes unnoticed if its classes were copied into
   * another jar, because that removes its version.
   *
   * @throws KvException UNSUPPORTED if it has another version
   */
  public static void check() {
    check(RaftNode.class);
  }

  /** Checks the copy of MicroRaft to which a class belongs. */
  static void check(Class<?> library) {
    String found = hasNewClass(library) ? declaredVersion(library) : "an earlier version";
    if (found != null && !found.equals(REQUIRED)) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          "a cluster node needs MicroRaft %s, but found %s; set the version of the dependency io.microraft:microraft to %s"
              .formatted(REQUIRED, found, REQUIRED));
    }
  }

  private static boolean hasNewClass(Class<?> library) {
    return Class.forName(library.getModule(), NEW_CLASS) != null;
  }

  private static @Nullable String declaredVersion(Class<?> library) {
    ModuleDescriptor module = library.getModule().getDescriptor();
    if (module != null) {
      return module.name().endsWith("microraft") ? module.rawVersion().orElse(null) : null;
    }
    Package manifest = library.getPackage();
    return "microraft".equalsIgnoreCase(manifest.getImplementationTitle())
        ? manifest.getImplementationVersion()
        : null;
  }
}
