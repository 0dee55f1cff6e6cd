package dev.quoin.kv.backup;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The status of backups on a node that does not run them. It repeats what the owner publishes, and
 * notices when no node does. {@link #look} must not be called concurrently.
 */
final class OwnerWatch {
  private final Export source;
  private final Repository repository;
  private final Clock clock;
  private final Duration timeout;
  private volatile OwnerClaim.Report report = OwnerClaim.Report.NONE;
  private @Nullable String timeline;
  private @Nullable OwnerClaim seen;
  private long dueNanos;
  private boolean isStalled;

  OwnerWatch(Export source, Repository repository, Duration timeout) {
    this.source = source;
    this.repository = repository;
    this.clock = repository.platform.clock();
    this.timeout = timeout;
    this.dueNanos = clock.nanos() + timeout.toNanos();
  }

  OwnerClaim.Report report() {
    return report;
  }

  /** Records a status that is current. */
  void update(OwnerClaim.Report current) {
    report = current;
    isStalled = false;
    dueNanos = clock.nanos() + timeout.toNanos();
  }

  /** Reads the owner's status. Throws UNAVAILABLE while no node of this cluster takes backups. */
  void look() {
    OwnerClaim claim =
        OwnerClaim.current(repository)
            .filter(found -> found.timeline().equals(timeline()))
            .orElse(null);
    if (claim != null && !claim.equals(seen)) {
      seen = claim;
      update(claim.report());
    } else if (clock.nanos() - dueNanos >= 0) {
      // No claim was renewed in time. The leader may run an earlier release, which writes backups
      // but no claim, so look for new manifests before reporting a stall.
      Timelines intact = Coverage.of(repository).intact().only(timeline());
      long before = Math.max(report.backupMillis(), report.archivedMillis());
      update(
          new OwnerClaim.Report(
              intact.newest().map(ManifestName::until).orElse(0L),
              intact.runs().isEmpty() ? 0 : intact.end(),
              Map.of()));
      isStalled = intact.end() <= before;
    }
    if (isStalled) {
      throw KvException.notApplied(
          ErrorCode.UNAVAILABLE,
          "no node writes backups to %s; check that the catalog has a leader, and that it has the same quoin.backup settings"
              .formatted(repository.target));
    }
  }

  private String timeline() {
    if (timeline == null) {
      timeline = repository.retries.callNodes(source::layout).timeline();
    }
    return timeline;
  }
}
