package dev.quoin.kv.backup;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.core.export.Witness;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.runtime.RandomSource;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The file with which the owner of a location shows that it is alive, and publishes its status.
 * Each owner writes a file of its own with the next generation, and the greatest name counts. A
 * former owner therefore cannot overwrite its successor's claim. Immutable.
 *
 * @param timeline the owner's timeline
 * @param copy the owner's {@code Export.copyId}, or empty if it is unknown
 * @param owner the owner's name, for messages
 * @param group the group of {@code seal}
 * @param seal a recent entry of that group's log, which an earlier copy of the cluster's disks
 *     lacks
 * @param millis the store's time at the last renewal
 * @param renewal how often the owner renews the claim, or zero for the claim of a manual backup
 * @param isReleased whether the owner has stopped
 * @param report the owner's status
 */
record OwnerClaim(
    String timeline,
    String copy,
    String owner,
    long group,
    Witness seal,
    long millis,
    Duration renewal,
    boolean isReleased,
    Report report) {
  static final String FOLDER = "owner";
  static final Duration MIN_RENEWAL = Duration.ofSeconds(1);
  static final Duration MAX_RENEWAL = Duration.ofSeconds(10);

  private static final int FORMAT = 1;
  private static final Pattern NAME = Pattern.compile("\\d{12}_[0-9a-f]{16}\\.claim");

  /**
   * The status that the other nodes repeat.
   *
   * @param backupMillis the newest restorable backup, or 0
   * @param archivedMillis the latest moment that the archive restores, or 0
   * @param failures the message of each failing task, by task
   */
  record Report(long backupMillis, long archivedMillis, Map<String, String> failures) {
    static final Report NONE = new Report(0, 0, Map.of());
  }

  /** Returns how long an owner may be silent before it counts as stopped. */
  static Duration timeout(Duration renewal) {
    return renewal.multipliedBy(2).plusSeconds(5);
  }

  /** Returns the names of the claims, in order. */
  static List<String> files(Repository repository) {
    return repository.list(FOLDER).keySet().stream().filter(NAME.asMatchPredicate()).toList();
  }

  /** Returns the name of the claim that counts, or an empty string. */
  static String currentFile(Repository repository) {
    return files(repository).stream().reduce("", (earlier, later) -> later);
  }

  static String fileAfter(String file, RandomSource random) {
    long generation = file.isEmpty() ? 0 : Long.parseLong(file.substring(0, file.indexOf('_')));
    return String.format(Locale.ROOT, "%012d_%016x.claim", generation + 1, random.nextLong());
  }

  static Optional<OwnerClaim> current(Repository repository) {
    return read(repository, currentFile(repository));
  }

  /** Returns empty if the file is missing or damaged. A live owner soon writes it again. */
  static Optional<OwnerClaim> read(Repository repository, String file) {
    return file.isEmpty()
        ? Optional.empty()
        : Repository.unlessDamaged(() -> repository.find(FOLDER, file), repository.warnings)
            .flatMap(content -> content)
            .map(Manifest::unseal)
            .map(OwnerClaim::decode);
  }

  /**
   * Returns a message if the listed manifests end before the time that this claim reports as backed
   * up, which means that the newest ones are lost. The listing must be made after the claim was
   * read.
   */
  Optional<String> lossIn(Timelines listed) {
    long written = Math.max(report.backupMillis(), report.archivedMillis());
    return Stream.concat(listed.backups().stream(), listed.segments().stream())
            .anyMatch(name -> name.until() >= written)
        ? Optional.empty()
        : Optional.of(
            "the newest manifests in %s are missing; they hold changes up to %s"
                .formatted(listed.location(), Instant.ofEpochMilli(written)));
  }

  boolean isManual() {
    return renewal.isZero();
  }

  /** Returns the claim of a manual backup. No store waits for it, so it needs no seal. */
  static OwnerClaim manual(Layout layout, String copy, String owner, Report report) {
    return new OwnerClaim(
        layout.timeline(),
        copy,
        owner,
        layout.orderedGroups().get(0),
        Witness.NONE,
        layout.millis(),
        Duration.ZERO,
        true,
        report);
  }

  OwnerClaim released(Report last) {
    return new OwnerClaim(timeline, copy, owner, group, seal, millis, renewal, true, last);
  }

  Bytes encode() {
    BinaryWriter out = new BinaryWriter().octet(FORMAT).text(timeline).text(copy).text(owner);
    out.number(group).number(seal.index()).number(seal.time());
    out.number(millis).number(renewal.toMillis()).flag(isReleased);
    out.number(report.backupMillis()).number(report.archivedMillis());
    out.list(report.failures().entrySet(), each -> out.text(each.getKey()).text(each.getValue()));
    return Manifest.seal(out.finish());
  }

  private static OwnerClaim decode(Bytes fields) {
    BinaryReader in = new BinaryReader(fields, "claim");
    in.format(FORMAT);
    return new OwnerClaim(
        text(in),
        text(in),
        text(in),
        in.number(),
        new Witness(in.number(), in.number()),
        in.number(),
        Duration.ofMillis(in.number()),
        in.flag("released"),
        new Report(in.number(), in.number(), failures(in)));
  }

  private static Map<String, String> failures(BinaryReader in) {
    Map<String, String> failures = new TreeMap<>();
    in.list("failures", each -> Map.entry(text(each), text(each)))
        .forEach(each -> failures.put(each.getKey(), each.getValue()));
    return failures;
  }

  private static String text(BinaryReader in) {
    return in.text("text", in.remaining());
  }
}
