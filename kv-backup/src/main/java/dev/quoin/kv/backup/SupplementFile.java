package dev.quoin.kv.backup;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.core.export.LayoutSupplement;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.util.regex.Pattern;

/**
 * The file that holds the {@link LayoutSupplement} of a manifest, followed by a CRC32C. It is
 * separate so that earlier releases can still read the manifest. It is written before the manifest,
 * and only if the supplement is not empty.
 */
record SupplementFile(String name) {
  static final String FOLDER = "definitions";

  private static final Pattern NAME = Pattern.compile("[0-9T.]+Z_[\\w.-]+\\.(backup|segment)");

  static SupplementFile ofBackup(ManifestName backup) {
    return new SupplementFile(backup + ".backup");
  }

  /** The name omits the end of the segment, which moves while a store is idle. */
  static SupplementFile ofSegment(ManifestName segment) {
    return new SupplementFile(
        ManifestName.stamp(segment.from()) + "_" + segment.timeline() + ".segment");
  }

  /** Returns whether this names the file of a backup or segment that began before a time. */
  boolean isOlderThan(long millis) {
    return NAME.matcher(name).matches() && name.compareTo(ManifestName.stamp(millis)) < 0;
  }

  void write(Repository repository, Layout layout) {
    LayoutSupplement supplement = LayoutSupplement.of(layout);
    if (!supplement.equals(LayoutSupplement.NONE)) {
      BinaryWriter out = new BinaryWriter();
      supplement.write(out);
      repository.write(FOLDER, name, Manifest.seal(out.finish()));
    }
  }

  /**
   * Returns the supplement, which is empty if the manifest has none. Throws DAMAGED if it is
   * corrupt or lost.
   */
  LayoutSupplement read(Repository repository, Manifest manifest) {
    Bytes content = repository.find(FOLDER, name).orElse(null);
    if (content == null && !manifest.cut().hasSupplement()) {
      return LayoutSupplement.NONE;
    }
    Bytes fields = content == null ? null : Manifest.unseal(content);
    if (fields == null) {
      throw repository.damaged(
          FOLDER,
          name,
          (content == null ? "is missing" : "has a wrong checksum")
              + ", so quotas, capacities and numbers of replicas cannot be restored from it");
    }
    return LayoutSupplement.read(new BinaryReader(fields, name));
  }
}
