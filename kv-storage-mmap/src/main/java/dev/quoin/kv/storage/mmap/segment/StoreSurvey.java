package dev.quoin.kv.storage.mmap.segment;

import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.storage.Damage;
import dev.quoin.kv.storage.mmap.segment.SegmentSurvey.Flaw;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Opens and surveys all segments of a damaged store, and finds the end of its log. Unlike recovery,
 * it ends the log after the last complete write, whatever is missing before that.
 *
 * <p>That write need not have been synced. A segment or table ID that the manifest has not
 * allocated proves that the manifest is outdated, as in a copy of an open store. The survey then
 * includes those segments and tables, and every entry counts as stale.
 */
public final class StoreSurvey {
  private final Map<Integer, SegmentSurvey> bySlot = new LinkedHashMap<>();
  private final Manifest manifest;
  private final boolean manifestLost;

  /** Adds the segments to {@code segments}, and reports all damage that is not in a record. */
  public StoreSurvey(
      FileStore files,
      Path directory,
      SegmentFiles segmentFiles,
      SegmentSet segments,
      Consumer<Damage> findings)
      throws IOException {
    SalvagedFiles salvaged = new SalvagedFiles(files, directory, findings);
    Manifest saved = salvaged.manifest();
    Map<Long, Manifest.SegmentEntry> listed = new LinkedHashMap<>();
    List<Long> present = SalvagedFiles.segmentIds(files, directory);
    // The manifest records each ID before it is used, so a higher one proves it outdated.
    boolean listsSegments =
        saved != null && present.stream().allMatch(id -> id < saved.nextSegment());
    if (saved != null && listsSegments) {
      saved.segments().forEach(entry -> listed.put(entry.id(), entry));
    }
    for (long id : listsSegments ? listed.keySet() : present) {
      Segment segment = segmentFiles.openUnchecked(salvaged.header(id));
      segments.add(segment);
      Manifest.SegmentEntry entry = listed.getOrDefault(id, guessEntry(segment));
      bySlot.put(segment.slot, new SegmentSurvey(files, segment, entry));
      segment.closeFile();
    }
    Manifest known = saved == null ? Manifest.first(0) : saved;
    List<Manifest.TableEntry> unnamed = tablesFrom(known.nextTable());
    manifestLost = !listsSegments || !unnamed.isEmpty();
    manifest = manifestLost ? guessManifest(known.tables(), unnamed) : known;
    if (saved != null && manifestLost) {
      findings.accept(
          Damage.lost(
              null,
              null,
              directory.resolve(ManifestFile.NAME)
                  + " is older than the segments, as in a copy of an open store, so files may be missing"));
    }
    findEnds();
    boundGaps();
    segments().forEach(survey -> reportFile(survey, findings));
  }

  /** Reports what is wrong with a file, unless a gap in its records already stands for that. */
  private static void reportFile(SegmentSurvey survey, Consumer<Damage> findings) {
    Segment segment = survey.segment;
    if (survey.flaws().stream().allMatch(flaw -> flaw.record() != null)) {
      if (SalvagedFiles.isLost(segment.header)) {
        findings.accept(
            Damage.harmless(segment.path + ": the segment header is missing or corrupt"));
      } else if (survey.entry.sealed() && segment.capacity() != survey.entry.length()) {
        findings.accept(
            Damage.harmless(
                "%s has %s bytes, but the manifest says %s"
                    .formatted(segment.path, segment.capacity(), survey.entry.length())));
      }
    }
    if (survey.isTorn()) {
      findings.accept(
          new Damage(
              Damage.Effect.TORN,
              null,
              null,
              segment.path
                  + " at offset "
                  + survey.end()
                  + ": the log ends abruptly, as it does after a crash"));
    }
  }

  private static Manifest.SegmentEntry guessEntry(Segment segment) {
    boolean sealed = segment.header.ordered();
    return new Manifest.SegmentEntry(
        segment.id, sealed, sealed ? segment.capacity() : 0, segment.capacity());
  }

  /** Returns the tables that have records and an ID of at least {@code firstId}. */
  private List<Manifest.TableEntry> tablesFrom(int firstId) {
    return segments().stream()
        .flatMap(survey -> survey.tables().stream())
        .filter(id -> id >= firstId)
        .distinct()
        .map(id ->
            new Manifest.TableEntry(
                id, String.format(Locale.ROOT, "%s%08d", Damage.UNNAMED_TABLE, id)))
        .toList();
  }

  private Manifest guessManifest(
      List<Manifest.TableEntry> named, List<Manifest.TableEntry> unnamed) {
    List<Manifest.TableEntry> tables = new ArrayList<>(named);
    tables.addAll(unnamed);
    return new Manifest(
        0, 0, 0, 0, tables, segments().stream().map(survey -> survey.entry).toList());
  }

  private void findEnds() {
    List<SegmentSurvey> chain = new ArrayList<>();
    for (SegmentSurvey survey : segments()) {
      if (survey.entry.sealed()) {
        survey.endAt(survey.entry.length());
      } else {
        chain.add(survey);
      }
    }
    int tail = 0;
    for (int i = 1; i < chain.size(); i++) {
      if (chain.get(i).hasWrites() || chain.get(i - 1).hasEndRecord()) {
        tail = i;
      }
    }
    for (int i = 0; i < chain.size(); i++) {
      SegmentSurvey survey = chain.get(i);
      if (i < tail) {
        survey.endAsFull();
      } else if (i == tail) {
        survey.endAsTail();
      } else {
        survey.endAt(Math.max(SegmentHeader.BYTES, survey.entry.length()));
      }
    }
  }

  /**
   * Limits which entries a gap makes stale. Every record of a segment, even of a compaction output,
   * is older than those of a log segment with a higher ID.
   */
  private void boundGaps() {
    List<SegmentSurvey> newestFirst = new ArrayList<>(segments());
    newestFirst.sort(Comparator.comparingLong(survey -> -survey.segment.id));
    long bound = Long.MAX_VALUE;
    for (SegmentSurvey survey : newestFirst) {
      survey.boundGaps(bound);
      if (!survey.segment.header.ordered()) {
        bound = Math.min(bound, survey.firstSequence());
      }
    }
  }

  public Manifest manifest() {
    return manifest;
  }

  /** Returns whether the manifest is a guess, which may include obsolete segments and tables. */
  public boolean isManifestLost() {
    return manifestLost;
  }

  /** Returns the surveys in the order of the manifest. */
  public Collection<SegmentSurvey> segments() {
    return bySlot.values();
  }

  public SegmentSurvey at(long address) {
    return Objects.requireNonNull(bySlot.get(Address.slot(address)));
  }

  public @Nullable Flaw flawAt(long address) {
    return at(address).flawAt(Address.offset(address));
  }

  public List<Flaw> flaws() {
    return segments().stream().flatMap(survey -> survey.flaws().stream()).toList();
  }
}
