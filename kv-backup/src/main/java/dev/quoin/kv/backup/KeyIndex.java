package dev.quoin.kv.backup;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.export.Row;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a slice with the checksums of their entries, in key order. The next backup compares
 * against this index instead of reading old values. A restore uses it to skip deleted keys, but
 * also works without it. Not thread-safe.
 *
 * <p>Each part of a layer's index is deflated and holds two byte strings. The first has, per key,
 * the length of the prefix shared with the previous key, the remaining bytes, and a deletion flag.
 * The second has a four-byte checksum per key.
 */
final class KeyIndex {
  private static final int PART_KEYS = 16_384;
  private static final int PART_BYTES = 256 << 10;

  /** Ordered by current key, with the newest layer first among equal keys. */
  private final PriorityQueue<LayerReader> layers =
      new PriorityQueue<>(
          Comparator.<LayerReader, Bytes>comparing(layer -> layer.key)
              .thenComparingInt(layer -> -layer.number));

  /** A key in the slice, with the checksum of its entry. */
  record IndexEntry(Bytes key, int checksum) {}

  KeyIndex(Repository repository, List<Manifest.Layer> all) {
    for (int i = 0; i < all.size(); i++) {
      advance(new LayerReader(repository, all.get(i).keys().iterator(), i));
    }
  }

  @Nullable IndexEntry next() {
    while (!layers.isEmpty()) {
      LayerReader newest = layers.element();
      IndexEntry found = new IndexEntry(newest.key, newest.checksum);
      boolean isRemoved = newest.isRemoved;
      while (!layers.isEmpty() && layers.element().key.equals(found.key())) {
        advance(layers.remove());
      }
      if (!isRemoved) {
        return found;
      }
    }
    return null;
  }

  /** Returns whether the newest layer that has a key deletes it. Keys must be passed in order. */
  boolean isRemoved(Bytes key) {
    while (!layers.isEmpty() && layers.element().key.compareTo(key) < 0) {
      advance(layers.remove());
    }
    LayerReader newest = layers.peek();
    return newest != null && newest.isRemoved && newest.key.equals(key);
  }

  private void advance(LayerReader layer) {
    if (layer.next()) {
      layers.add(layer);
    }
  }

  private static final class LayerReader {
    private final Repository repository;
    private final Iterator<Manifest.Part> parts;
    private final int number;
    private BinaryReader keys = new BinaryReader(Bytes.EMPTY, "index");
    private ByteBuffer checksums = ByteBuffer.allocate(0);
    private Bytes key = Bytes.EMPTY;
    private int checksum;
    private boolean isRemoved;

    LayerReader(Repository repository, Iterator<Manifest.Part> parts, int number) {
      this.repository = repository;
      this.parts = parts;
      this.number = number;
    }

    boolean next() {
      if (keys.remaining() == 0) {
        if (!parts.hasNext()) {
          return false;
        }
        load(parts.next());
      }
      key =
          key.slice(0, keys.number("shared", 0, key.length()))
              .concat(keys.bytes("key", keys.remaining()));
      isRemoved = keys.flag("removed");
      checksum = checksums.getInt();
      return true;
    }

    private void load(Manifest.Part part) {
      byte[] deflated = repository.read(Repository.DATA, part).toByteArray();
      try (InputStream inflated = new InflaterInputStream(new ByteArrayInputStream(deflated))) {
        BinaryReader in = new BinaryReader(UnsafeBytes.wrap(inflated.readAllBytes()), part.name());
        keys = new BinaryReader(in.bytes("keys", in.remaining()), part.name());
        checksums = in.bytes("checksums", in.remaining()).asByteBuffer();
      } catch (IOException e) {
        throw repository.damaged(
            Repository.DATA, part.name(), "cannot be decompressed: " + e.getMessage());
      }
    }
  }

  static final class Writer {
    private final Upload upload;
    private final List<Manifest.Part> parts = new ArrayList<>();
    private final ByteBuffer checksums = ByteBuffer.allocate(PART_KEYS * Integer.BYTES);
    private BinaryWriter keys = new BinaryWriter();
    private Bytes last = Bytes.EMPTY;
    private int bytes;

    Writer(Upload upload) {
      this.upload = upload;
    }

    void add(Row row) {
      Bytes key = row.key();
      Bytes stored = row.stored();
      int shared = 0;
      while (shared < Math.min(key.length(), last.length())
          && key.byteAt(shared) == last.byteAt(shared)) {
        shared++;
      }
      keys.number(shared).bytes(key.slice(shared, key.length())).flag(stored == null);
      checksums.putInt(stored == null ? 0 : ValueHeader.checksum(stored));
      last = key;
      bytes += key.length() - shared;
      if (!checksums.hasRemaining() || bytes >= PART_BYTES) {
        flush();
      }
    }

    private void flush() {
      if (checksums.position() == 0) {
        return;
      }
      Bytes plain =
          new BinaryWriter().bytes(keys.finish()).bytes(Bytes.copyOf(checksums.flip())).finish();
      ByteArrayOutputStream deflated = new ByteArrayOutputStream();
      try (OutputStream out = new DeflaterOutputStream(deflated)) {
        out.write(plain.toByteArray());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      parts.add(upload.write(".keys", UnsafeBytes.wrap(deflated.toByteArray())));
      checksums.clear();
      keys = new BinaryWriter();
      last = Bytes.EMPTY;
      bytes = 0;
    }

    List<Manifest.Part> finish() {
      flush();
      return List.copyOf(parts);
    }
  }
}
