package dev.quoin.kv.bench.workload;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.cli.records.RecordFile;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.spi.storage.EngineLimits;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.IntSummaryStatistics;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a user's dump. The command copies them once into a file, which each child process
 * maps, so that they take up none of the heap that is measured. A later version of a value is the
 * value of a following key, so that an overwrite changes it.
 *
 * <p>The file holds the records (whether it expires, key length, value length, key, value), then
 * their offsets in key order, then the number of entries, the mean key and value size, and the
 * largest value size.
 */
public final class DumpData implements Dataset {
  private static final int HEADER_BYTES = 8;
  private static final int TRAILER_BYTES = 16;
  private static final int MAX_FILE_BYTES = 2_000 << 20;
  private static final int MAX_KEY_BYTES = EngineLimits.GUARANTEED_KEY_BYTES;

  private final ByteBuffer file;
  private final int trailer;
  private final int index;
  private final int entries;

  private DumpData(ByteBuffer file, long limit) {
    this.file = file;
    this.trailer = file.capacity() - TRAILER_BYTES;
    this.index = trailer - Integer.BYTES * file.getInt(trailer);
    this.entries = (int) Math.min(limit, file.getInt(trailer));
  }

  /** Opens a file that {@link #convert} wrote. */
  public static Dataset open(Path converted) throws IOException {
    try (FileChannel channel = FileChannel.open(converted)) {
      return new DumpData(
          channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size()), Long.MAX_VALUE);
    }
  }

  /**
   * Copies the first {@code limit} keys of a dump. The last record of a key wins, as in a load.
   *
   * @throws UsageException if the dump is malformed, empty or too large
   */
  public static void convert(
      Path dump, @Nullable String format, long limit, Path target, Consumer<String> warnings)
      throws IOException {
    record Place(int offset, int valueBytes) {}
    SortedMap<Bytes, Place> places = new TreeMap<>();
    try (DataOutputStream out =
        new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(target)))) {
      RecordFile.read(
          dump,
          format,
          (key, value, expires) -> {
            places.put(key, new Place(out.size(), value.length()));
            append(out, key, value, expires, places.size());
            return places.size() < limit;
          },
          warnings);
      if (places.isEmpty()) {
        throw new UsageException("the file has no entries");
      }
      for (Place place : places.values()) {
        out.writeInt(place.offset());
      }
      IntSummaryStatistics keys =
          places.keySet().stream().mapToInt(Bytes::length).summaryStatistics();
      IntSummaryStatistics values =
          places.values().stream().mapToInt(Place::valueBytes).summaryStatistics();
      out.writeInt(places.size());
      out.writeInt((int) Math.round(keys.getAverage()));
      out.writeInt((int) Math.round(values.getAverage()));
      out.writeInt(values.getMax());
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private static void append(
      DataOutputStream out, Bytes key, Bytes value, boolean expires, int entries) {
    if (key.isEmpty() || key.length() > MAX_KEY_BYTES) {
      throw new UsageException(
          "key size: %s bytes (expected: 1 to %s)".formatted(key.length(), MAX_KEY_BYTES));
    } else if (value.length() > EmbeddedOptions.MAX_VALUE_LIMIT_BYTES) {
      throw new UsageException("value size: " + value.length() + " bytes (expected: <= 16 MiB)");
    } else if (out.size() + (long) Integer.BYTES * entries > MAX_FILE_BYTES) {
      throw new UsageException(
          "the dump exceeds 2,000 MiB; measure its beginning with --keys " + (entries - 1));
    }
    try {
      out.writeShort(expires ? 1 : 0);
      out.writeShort(key.length());
      out.writeInt(value.length());
      out.write(key.toByteArray());
      out.write(value.toByteArray());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public long entries() {
    return entries;
  }

  @Override
  public int keyBytes() {
    return file.getInt(trailer + 4);
  }

  @Override
  public int valueBytes() {
    return file.getInt(trailer + 8);
  }

  @Override
  public int maxValueBytes() {
    return file.getInt(trailer + 12);
  }

  @Override
  public boolean expires(long ordinal) {
    return file.getShort(file.getInt(index + Integer.BYTES * (int) ordinal)) != 0;
  }

  private ByteBuffer keyBuffer(long ordinal) {
    int at = file.getInt(index + Integer.BYTES * (int) ordinal);
    return file.slice(at + HEADER_BYTES, file.getShort(at + 2));
  }

  private ByteBuffer valueBuffer(long ordinal, int version) {
    int at = file.getInt(index + Integer.BYTES * (int) ((ordinal + version - 1) % entries));
    return file.slice(at + HEADER_BYTES + file.getShort(at + 2), file.getInt(at + 4));
  }

  private static byte[] copy(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(bytes);
    return bytes;
  }

  @Override
  public byte[] key(long ordinal) {
    return copy(keyBuffer(ordinal));
  }

  @Override
  public byte[] missingKey(long ordinal) {
    byte[] key = key(ordinal);
    byte[] missing = Arrays.copyOf(key, Math.min(key.length + Integer.BYTES, MAX_KEY_BYTES));
    for (int suffix = 0; ordinal(missing, 0, missing.length, ordinal) >= 0; suffix++) {
      ByteBuffer.wrap(missing).putInt(missing.length - Integer.BYTES, suffix);
    }
    return missing;
  }

  @Override
  public long ordinal(byte[] key, int offset, int length, long guess) {
    long low = 0;
    long high = entries - 1L;
    for (long at = Math.max(low, Math.min(high, guess)); low <= high; at = (low + high) / 2) {
      byte[] found = key(at);
      int order = Arrays.compareUnsigned(found, 0, found.length, key, offset, offset + length);
      if (order == 0) {
        return at;
      } else if (order < 0) {
        low = at + 1;
      } else {
        high = at - 1;
      }
    }
    return -1;
  }

  @Override
  public byte[] value(long ordinal, int version) {
    return copy(valueBuffer(ordinal, version));
  }

  @Override
  public boolean isValue(long ordinal, int version, byte[] array, int offset, int length) {
    return valueBuffer(ordinal, version).equals(ByteBuffer.wrap(array, offset, length));
  }

  @Override
  public Dataset first(long count) {
    return new DumpData(file, count);
  }
}
