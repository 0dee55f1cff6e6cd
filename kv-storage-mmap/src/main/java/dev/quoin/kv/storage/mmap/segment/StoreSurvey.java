package dev.quoin.kv.storage.mmap.segment;

import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.storage.Damage;
import dev.quoin.kv.storage.mmap.segment.SegmentSurvey.Flaw;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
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
    if (saved != null) {
      saved.segments().forEach(entry -> listed.put(entry.id(), entry));
    }
    for (long id : saved == null ? SalvagedFiles.segmentIds(files, directory) : listed.keySet()) {
      Segment segment = segmentFiles.openUnchecked(salvaged.header(id));
      segments.add(segment);
      Manifest.SegmentEntry entry = listed.getOrDefault(id, guessEntry(segment));
      if (entry.sealed() && segment.capacity() != entry.length()) {
        findings.accept(
            Damage.harmless(
                "%s has %s bytes, but the manifest says %s"
                    .formatted(segment.path, segment.capacity(), entry.length())));
      }
      bySlot.put(segment.slot, new SegmentSurvey(files, segment, entry));
      segment.closeFile();
    }
    manifestLost = saved == null;
    manifest = saved == null ? guessManifest() : saved;
    findEnds();
    for (SegmentSurvey survey : segments()) {
      if (survey.isTorn()) {
        findings.accept(
            new Damage(
                Damage.Effect.TORN,
                null,
                null,
                survey.segment.path
                    + " at offset "
                    + survey.end()
                    + ": the log ends abruptly, as it does after a crash"));
      }
    }
  }

  private static Manifest.SegmentEntry guessEntry(Segment segment) {
    boolean sealed = segment.header.ordered();
    return new Manifest.SegmentEntry(
        segment.id, sealed, sealed ? segment.capacity() : 0, segment.capacity());
  }

  private Manifest guessManifest() {
    List<Manifest.TableEntry> tables =
        segments().stream()
            .flatMap(survey -> survey.tables().stream())
            .distinct()
            .map(
                id ->
                    new Manifest.TableEntry(
                        id, String.format(Locale.ROOT, "%s%08d", Damage.UNNAMED_TABLE, id)))
            .toList();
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
