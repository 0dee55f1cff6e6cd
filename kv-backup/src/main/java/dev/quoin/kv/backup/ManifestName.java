package dev.quoin.kv.backup;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file name of a manifest. It holds enough to plan a restore from a directory listing.
 *
 * @param from the time at which a backup began, or the millisecond after which a segment begins
 * @param until the moment of a backup, or the last millisecond of a segment
 * @param timeline see {@link dev.quoin.kv.core.export.Layout#timeline}
 */
record ManifestName(long from, long until, String timeline) {
  static final Comparator<ManifestName> BY_END =
      Comparator.comparingLong(ManifestName::until).thenComparing(ManifestName::toString);

  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final Pattern MANIFEST =
      Pattern.compile("([0-9T.]+Z)_([0-9T.]+Z)_([\\w.-]+)\\.(manifest|copy)");
  private static final Pattern PART =
      Pattern.compile("([0-9T.]+Z)_[0-9a-f]{16}_\\d+\\.(rows|keys|pin)(\\.new|\\.damaged)?");

  /** Parses the file name of a manifest or its copy. Returns empty for any other file. */
  static Optional<ManifestName> parse(String file) {
    Matcher name = MANIFEST.matcher(file);
    return name.matches()
        ? millis(name.group(1))
            .flatMap(from ->
                millis(name.group(2)).map(until -> new ManifestName(from, until, name.group(3))))
        : Optional.empty();
  }

  /** Returns the {@link #from} of the backup or segment that wrote a part, or else empty. */
  static Optional<Long> originOf(String part) {
    Matcher name = PART.matcher(part);
    return name.matches() ? millis(name.group(1)) : Optional.empty();
  }

  private static Optional<Long> millis(String stamp) {
    try {
      return Optional.of(Instant.from(STAMP.parse(stamp)).toEpochMilli());
    } catch (DateTimeException e) {
      return Optional.empty();
    }
  }

  static String stamp(long millis) {
    return STAMP.format(Instant.ofEpochMilli(millis));
  }

  Instant moment() {
    return Instant.ofEpochMilli(until);
  }

  String file() {
    return this + ".manifest";
  }

  String copy() {
    return this + ".copy";
  }

  @Override
  public String toString() {
    return stamp(from) + "_" + stamp(until) + "_" + timeline;
  }
}
