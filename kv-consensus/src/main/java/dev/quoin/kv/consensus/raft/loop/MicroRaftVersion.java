package dev.quoin.kv.consensus.raft.loop;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import io.microraft.report.RaftNodeReport.RaftNodeReportReason;
import java.lang.module.ModuleDescriptor;
import java.security.CodeSource;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Checks that MicroRaft has the version for which this package is written. The adapters rely on its
 * internals and on its fixes, so another version may link and still lose acknowledged writes.
 */
public final class MicroRaftVersion {
  /** Before you change this, review docs/internals/microraft.md. */
  public static final String REQUIRED = "0.9";

  /** A constant that earlier versions lack. Their manifests name no version. */
  private static final String NEW_REASON = "FATAL_FAILURE";

  private MicroRaftVersion() {}

  /**
   * Checks the MicroRaft in use. A later version goes unnoticed if its classes were copied into
   * another jar, because that removes its version.
   *
   * @throws KvException UNSUPPORTED if it has another version, or lacks a private field that is
   *     used
   */
  public static void check() {
    check(RaftNodeReportReason.class);
    try {
      // A mismatch would otherwise show only during a failover.
      NodeState.resolveFields();
    } catch (LinkageError e) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          "a cluster node needs the internals of MicroRaft %s, but cannot use them (%s); use io.microraft:microraft:%s unchanged"
              .formatted(REQUIRED, e, REQUIRED),
          e);
    }
  }

  /**
   * Checks the copy of MicroRaft to which an enum belongs. Every version has that enum, so it comes
   * from the jar in use even if the class path has several.
   */
  static void check(Class<?> reasons) {
    boolean isEarlier =
        Arrays.stream(reasons.getEnumConstants())
            .map(String::valueOf)
            .noneMatch(NEW_REASON::equals);
    String found = isEarlier ? "an earlier version" : declaredVersion(reasons);
    if (found != null && !found.equals(REQUIRED)) {
      CodeSource source = reasons.getProtectionDomain().getCodeSource();
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          "a cluster node needs MicroRaft %s, but found %s%s; use io.microraft:microraft:%s only"
              .formatted(
                  REQUIRED, found, source == null ? "" : " in " + source.getLocation(), REQUIRED));
    }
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
