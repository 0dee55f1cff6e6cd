package dev.quoin.kv.backup;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.core.export.RemoteExport;
import dev.quoin.kv.core.export.Witness;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a store may write to a backup location.
 *
 * <p>A copy of a store, such as one restored for a rehearsal, often has the original's
 * configuration and thus its location. If both wrote there, the newest backup could hold the
 * rehearsal's data. So a location has one owner, which leaves an {@link OwnerClaim} and renews it
 * while its schedule runs. A store that finds a claim acts as follows:
 *
 * <ul>
 *   <li>If it continues the owner's history, as the same cluster under another leader does, it may
 *       write.
 *   <li>Otherwise it waits until the claim is released or times out, by its own monotonic clock.
 *       That is how a restored store replaces a lost one.
 *   <li>If the owner writes during that wait, both stores are running. The newcomer then stays
 *       refused. It would otherwise take over at the owner's next restart or outage, which is when
 *       the backups are needed.
 * </ul>
 *
 * <p>{@link #isHeld}, {@link #check} and {@link #close} are thread-safe. Other calls must be
 * serialized.
 */
final class Ownership {
  static final long MAX_SKEW_MILLIS = 60_000;

  /**
   * The age at which a claim counts as abandoned, whatever the clock skew. A store takes over such
   * a claim without waiting, because a short-lived process might end before the wait does.
   */
  private static final long EXPIRED_MILLIS = 5 * MAX_SKEW_MILLIS;

  /**
   * The latest sign of life of another store.
   *
   * @param folder where it was found. Earlier releases write no claims, only segments
   * @param state changes with each write
   */
  private record Rival(String name, String folder, String state, Duration timeout) {}

  private final Export source;
  private final Repository repository;
  private final Clock clock;
  private final Duration renewal;
  private final long startNanos;
  private final String writer;

  /** The last claim that allowed this store to write. */
  private volatile String accepted = "";

  private volatile boolean isHeld;
  private @Nullable Rival rival;
  private long rivalSeenNanos;
  private long heldSinceMillis;
  private @Nullable String refusedBy;

  @GuardedBy("this")
  private @Nullable OwnerClaim written;

  @GuardedBy("this")
  private boolean closed;

  Ownership(Export source, Repository repository, Duration renewal) {
    this.source = source;
    this.repository = repository;
    this.clock = repository.platform.clock();
    this.renewal = renewal;
    this.startNanos = clock.nanos();
    this.writer = "started " + Instant.ofEpochMilli(clock.wallMillis());
  }

  boolean isHeld() {
    return isHeld;
  }

  /** Returns whether the outcome is open, so that {@link #renew} should be called again soon. */
  boolean isWaiting() {
    return !isHeld && refusedBy == null;
  }

  /**
   * Acquires or renews the claim of scheduled backups.
   *
   * @param inherit receives the status of the previous owner
   * @throws KvException IN_USE while another store owns the location
   */
  void renew(Supplier<OwnerClaim.Report> report, Consumer<OwnerClaim.Report> inherit) {
    Layout layout = repository.retries.callNodes(source::layout);
    String file = OwnerClaim.currentFile(repository);
    if (isHeld && file.equals(accepted)) {
      write(accepted, claim(layout, report.get()));
      return;
    }
    OwnerClaim current = OwnerClaim.read(repository, file).orElse(null);
    boolean isOwn = current != null && descendsFrom(current, layout);
    // Another store's claim has replaced ours. If it was written since we became the owner, that
    // store has taken over, and this one stays refused. An older claim is no takeover: it appears
    // when the backup volume is mounted after the node has started.
    if (isHeld
        && current != null
        && !isOwn
        && !current.isManual()
        && current.millis() >= heldSinceMillis) {
      refusedBy = current.owner();
    }
    isHeld = false;
    if (current != null && isOwn) {
      refusedBy = null;
      if (mayBeFreshCopy(current, layout)) {
        return;
      }
    } else if (!isVacant(layout, file, current)) {
      throw KvException.notApplied(
          ErrorCode.IN_USE,
          "%s belongs to %s; this %s takes over if that owner stays silent for up to 25 seconds"
              .formatted(repository.target, Objects.requireNonNull(rival).name(), name(layout)));
    }
    if (current != null) {
      inherit.accept(current.report());
    }
    succeed(file, layout, claim(layout, report.get()));
    heldSinceMillis = layout.millis();
    isHeld = true;
  }

  /**
   * Returns whether it is too early to tell this cluster from a copy of the owner's disks. A fresh
   * copy also has the log entry that the claim names. So a node that has just started waits for one
   * and a half renewal intervals, in which a running original names an entry that the copy lacks.
   */
  private boolean mayBeFreshCopy(OwnerClaim current, Layout layout) {
    return layout.isCluster()
        && !current.isReleased()
        && clock.nanos() - startNanos < current.renewal().toNanos() * 3 / 2;
  }

  /** Waits until a single backup may be written. Throws IN_USE if another store is writing. */
  void awaitAdmission() {
    Layout layout = repository.retries.callNodes(source::layout);
    for (boolean hasWaited = false; ; hasWaited = true) {
      accepted = OwnerClaim.currentFile(repository);
      OwnerClaim current = OwnerClaim.read(repository, accepted).orElse(null);
      if (current != null
          && (isOwnManual(current) || (isLive(current, layout) && descendsFrom(current, layout)))) {
        return;
      } else if ((current != null && descendsFrom(current, layout))
          || isVacant(layout, accepted, current)) {
        OwnerClaim.Report report = current == null ? OwnerClaim.Report.NONE : current.report();
        succeed(accepted, layout, OwnerClaim.manual(layout, copyId(), name(layout), report));
        return;
      } else if (!hasWaited) {
        repository.warnings.accept(
            "waiting to see whether %s still writes to %s"
                .formatted(Objects.requireNonNull(rival).name(), repository.target));
      }
      repository.retries.pause(OwnerClaim.MIN_RENEWAL);
    }
  }

  /** Makes this store the owner, whether or not another copy of it is writing. */
  void takeOver() {
    Layout layout = repository.retries.callNodes(source::layout);
    OwnerClaim claim = claim(layout, OwnerClaim.Report.NONE);
    // An embedded store gets a new timeline whenever it opens, so it would later wait for this
    // claim as for that of a rival. Its claim is therefore released at once.
    succeed(
        OwnerClaim.currentFile(repository),
        layout,
        source instanceof RemoteExport ? claim : claim.released(claim.report()));
  }

  /** Throws IN_USE if another store has claimed the location since this one was admitted. */
  void check() {
    String file = OwnerClaim.currentFile(repository);
    if (file.compareTo(accepted) > 0) {
      Layout layout = repository.retries.callNodes(source::layout);
      Optional<OwnerClaim> current = OwnerClaim.read(repository, file);
      if (current.filter(claim -> isOwnManual(claim) || descendsFrom(claim, layout)).isEmpty()) {
        throw refusal(current.map(OwnerClaim::owner).orElse("another store"), layout);
      }
    }
  }

  private boolean isOwnManual(OwnerClaim claim) {
    return claim.isManual() && claim.copy().equals(copyId());
  }

  private boolean isLive(OwnerClaim claim, Layout layout) {
    return !claim.isReleased()
        && Math.min(layout.millis(), clock.wallMillis()) - claim.millis() < EXPIRED_MILLIS;
  }

  /**
   * Returns whether this store continues the history of a claim's writer: it has the same timeline
   * and, unless the claim is manual, the log entry that the claim names.
   */
  private boolean descendsFrom(OwnerClaim claim, Layout layout) {
    return claim.timeline().equals(layout.timeline())
        && (claim.isManual()
            || repository.retries.callNodes(() -> source.contains(claim.group(), claim.seal())));
  }

  /**
   * Returns whether no other store writes, or false if it is too early to say. Throws IN_USE if one
   * does.
   */
  private boolean isVacant(Layout layout, String file, @Nullable OwnerClaim current) {
    if (refusedBy != null) {
      throw refusal(refusedBy, layout);
    }
    Optional<RestoredCopy> copy = copy(layout);
    if (copy.filter(RestoredCopy::isRefused).isPresent()) {
      throw refusal(current == null ? "another store" : current.owner(), layout);
    }
    Rival found = findRival(layout, file, current);
    if (found == null) {
      ManifestName later =
          copy.flatMap(own -> own.rivalBackup(source, layout, current)).orElse(null);
      if (later != null) {
        throw refusal(
            "store %s (last backup %s)".formatted(later.timeline(), later.moment()), layout);
      }
      return true;
    }
    if (rival == null || !rival.folder().equals(found.folder())) {
      repository.newestOf(layout.store());
      rival = found;
      rivalSeenNanos = clock.nanos();
    } else if (!rival.state().equals(found.state())) {
      refusedBy = found.name();
      // Record the refusal in the location, so that it survives a restart. A copy of the owner's
      // disks has the owner's id, however, and a record for that id would lock out the owner too.
      copy.filter(own -> current != null && !own.id().equals(current.copy()))
          .ifPresent(RestoredCopy::refuse);
      throw refusal(found.name(), layout);
    }
    return clock.nanos() - rivalSeenNanos >= found.timeout().toNanos();
  }

  private String copyId() {
    return repository.retries.callNodes(source::copyId);
  }

  /**
   * Returns what the location remembers of this store, or empty if the store has no id or is an
   * embedded or standalone original. A copy of an original's directory has the same id, which the
   * claims of earlier releases lack. Such a copy could not tell that it shares the owner's id, and
   * the record of its refusal would lock out the original too.
   */
  private Optional<RestoredCopy> copy(Layout layout) {
    return Optional.of(copyId())
        .filter(id -> !id.isEmpty() && (layout.isCluster() || !id.equals(layout.store())))
        .map(id -> new RestoredCopy(repository, id));
  }

  private @Nullable Rival findRival(Layout layout, String file, @Nullable OwnerClaim current) {
    // Once this store is waiting for an owner, a release does not end the wait. The owner may only
    // be restarting, and gets its full timeout to return.
    boolean isWatched = rival != null && rival.folder().equals(OwnerClaim.FOLDER);
    if (current != null && (isWatched || isLive(current, layout))) {
      return new Rival(
          current.owner(),
          OwnerClaim.FOLDER,
          file + current.seal() + current.millis(),
          OwnerClaim.timeout(current.renewal()));
    }
    Duration timeout = OwnerClaim.timeout(renewal);
    if (current == null && !file.isEmpty()) {
      return new Rival("a store whose claim is damaged", "", "", timeout);
    }
    long since =
        Math.max(
            clock.wallMillis() - MAX_SKEW_MILLIS - timeout.toMillis(),
            current == null ? 0 : current.millis() + (current.isManual() ? 0 : MAX_SKEW_MILLIS));
    return repository.segments().stream()
        .max(ManifestName.BY_END)
        .filter(last ->
            last.until() > since
                && (current == null
                    || current.isManual()
                    || !last.timeline().equals(current.timeline()))
                && !wrote(last, layout))
        .map(
            last -> new Rival("store " + last.timeline(), Repository.LOG, last.toString(), timeout))
        .orElse(null);
  }

  private boolean wrote(ManifestName segment, Layout layout) {
    return segment.timeline().equals(layout.timeline())
        && Repository.unlessDamaged(() -> repository.segment(segment), repository.warnings)
            .filter(manifest -> manifest.cut().isAncestorOf(source, repository.retries))
            .isPresent();
  }

  private KvException refusal(String owner, Layout layout) {
    return KvException.notApplied(
        ErrorCode.IN_USE,
        "%s belongs to %s, not to this %s; give this copy its own location or, if it replaces the other, run 'kv backup create --take-over' on it"
            .formatted(repository.target, owner, name(layout)));
  }

  private String name(Layout layout) {
    return layout.isCluster()
        ? "cluster %s (nodes %s; %s)"
            .formatted(layout.timeline(), String.join(", ", layout.nodes()), writer)
        : "store %s (%s)".formatted(layout.timeline(), writer);
  }

  private OwnerClaim claim(Layout layout, OwnerClaim.Report report) {
    long group = layout.orderedGroups().get(0);
    // A copy of a cluster's disks keeps its timeline, so the claim also names a recent log entry.
    // Other stores need none, because their timeline changes whenever they open.
    Witness seal =
        layout.isCluster()
            ? repository.retries.callNodes(() -> source.seal(group, 0)).witness()
            : Witness.NONE;
    return new OwnerClaim(
        layout.timeline(),
        copyId(),
        name(layout),
        group,
        seal,
        layout.millis(),
        renewal,
        false,
        report);
  }

  private void succeed(String file, Layout layout, OwnerClaim claim) {
    repository.newestOf(layout.store());
    String next = OwnerClaim.fileAfter(file, repository.platform.random());
    copy(layout).ifPresent(RestoredCopy::admit);
    write(next, claim);
    rival = null;
    try {
      OwnerClaim.files(repository).stream()
          .filter(old -> old.compareTo(next) < 0)
          .forEach(old -> repository.delete(OwnerClaim.FOLDER, old));
    } catch (KvException e) {
      repository.warnings.accept("cannot delete the claims of earlier owners: " + e.getMessage());
    }
  }

  private void write(String file, OwnerClaim claim) {
    repository.retries.run(() -> {
      synchronized (this) {
        if (!closed) {
          repository.target.write(OwnerClaim.FOLDER, file, claim.encode());
          accepted = file;
          written = claim;
        }
      }
    });
  }

  /** Gives up the claim, if it is held, so that the next owner need not wait. */
  void release(OwnerClaim.Report report) {
    rival = null;
    writeRelease(report);
  }

  /** Releases the claim permanently. */
  synchronized void close(OwnerClaim.Report report) {
    closed = true;
    writeRelease(report);
  }

  private synchronized void writeRelease(OwnerClaim.Report report) {
    OwnerClaim last = written;
    written = null;
    isHeld = false;
    if (last != null) {
      repository.target.write(OwnerClaim.FOLDER, accepted, last.released(report).encode());
    }
  }
}
