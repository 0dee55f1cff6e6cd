package dev.quoin.kv.transport.grpc.mapping;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.transport.grpc.v1.Acknowledgement;
import dev.quoin.kv.transport.grpc.v1.Consistency;
import dev.quoin.kv.transport.grpc.v1.Entry;
import dev.quoin.kv.transport.grpc.v1.Version;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts the value types used in requests and responses between the API and protobuf.
 *
 * <p>Byte strings are converted in both directions without copying. This is safe because neither
 * side is modified: {@link Bytes} is immutable, and a parsed {@link ByteString} owns its array.
 */
public final class Values {
  private Values() {}

  public static ByteString bytes(Bytes bytes) {
    return UnsafeByteOperations.unsafeWrap(
        UnsafeBytes.array(bytes), UnsafeBytes.offset(bytes), bytes.length());
  }

  public static Bytes bytes(ByteString bytes) {
    if (bytes.isEmpty()) {
      return Bytes.EMPTY;
    }
    BackingArray found = new BackingArray();
    try {
      UnsafeByteOperations.unsafeWriteTo(bytes, found);
    } catch (IOException e) {
      throw new IllegalStateException("cannot read an in-memory ByteString", e);
    }
    return found.whole == null ? UnsafeBytes.wrap(bytes.toByteArray()) : found.whole;
  }

  public static List<Bytes> bytes(List<ByteString> list) {
    List<Bytes> result = new ArrayList<>(list.size());
    for (ByteString bytes : list) {
      result.add(bytes(bytes));
    }
    return result;
  }

  /** Converts a uint32 quantity to an int, capped at {@link Integer#MAX_VALUE}. */
  public static int saturated(int unsigned) {
    return unsigned < 0 ? Integer.MAX_VALUE : unsigned;
  }

  /** Converts a uint64 quantity or epoch to a long, capped at {@link Long#MAX_VALUE}. */
  public static long saturated(long unsigned) {
    return unsigned < 0 ? Long.MAX_VALUE : unsigned;
  }

  /**
   * Converts a uint64 that must stay exact, such as an identifier. Throws {@link
   * IllegalArgumentException} if it exceeds 2^63 - 1.
   */
  static long number(String name, long unsigned) {
    if (unsigned < 0) {
      throw new IllegalArgumentException(
          "%s: %s (expected: <= %s)"
              .formatted(name, Long.toUnsignedString(unsigned), Long.MAX_VALUE));
    }
    return unsigned;
  }

  static Version version(dev.quoin.kv.Version version) {
    return Version.newBuilder().setIndex(version.index()).setOrdinal(version.ordinal()).build();
  }

  static dev.quoin.kv.Version version(Version version) {
    return new dev.quoin.kv.Version(version.getIndex(), version.getOrdinal());
  }

  static Entry entry(dev.quoin.kv.Entry entry) {
    return Entry.newBuilder()
        .setKey(bytes(entry.key()))
        .setValue(bytes(entry.value()))
        .setVersion(version(entry.version()))
        .build();
  }

  static dev.quoin.kv.Entry entry(Entry entry) {
    return new dev.quoin.kv.Entry(
        bytes(entry.getKey()), bytes(entry.getValue()), version(entry.getVersion()));
  }

  static List<Entry> encodeEntries(List<dev.quoin.kv.Entry> list) {
    List<Entry> result = new ArrayList<>(list.size());
    for (dev.quoin.kv.Entry entry : list) {
      result.add(entry(entry));
    }
    return result;
  }

  static List<dev.quoin.kv.Entry> entries(List<Entry> list) {
    List<dev.quoin.kv.Entry> result = new ArrayList<>(list.size());
    for (Entry entry : list) {
      result.add(entry(entry));
    }
    return result;
  }

  static dev.quoin.kv.transport.grpc.v1.KeyRange range(KeyRange range) {
    dev.quoin.kv.transport.grpc.v1.KeyRange.Builder sent =
        dev.quoin.kv.transport.grpc.v1.KeyRange.newBuilder();
    if (range.from() != null) {
      sent.setStart(bytes(range.from()));
    }
    if (range.to() != null) {
      sent.setEnd(bytes(range.to()));
    }
    return sent.build();
  }

  /** Throws {@link IllegalArgumentException} if the range has both a prefix and a bound. */
  static KeyRange range(dev.quoin.kv.transport.grpc.v1.KeyRange range) {
    if (range.hasPrefix()) {
      if (range.hasStart() || range.hasEnd()) {
        throw new IllegalArgumentException("a range cannot have both a prefix and a start or end");
      }
      return KeyRange.prefix(bytes(range.getPrefix()));
    }
    return new KeyRange(
        range.hasStart() ? bytes(range.getStart()) : null,
        range.hasEnd() ? bytes(range.getEnd()) : null);
  }

  static Consistency consistency(ReadOptions options) {
    dev.quoin.kv.Consistency level = options.consistency();
    return level == null
        ? Consistency.CONSISTENCY_UNSPECIFIED
        : switch (level) {
          case LINEARIZABLE -> Consistency.CONSISTENCY_LINEARIZABLE;
          case SEQUENTIAL -> Consistency.CONSISTENCY_SEQUENTIAL;
          case EVENTUAL -> Consistency.CONSISTENCY_EVENTUAL;
          case LOCAL -> Consistency.CONSISTENCY_LOCAL;
          case QUORUM -> Consistency.CONSISTENCY_QUORUM;
        };
  }

  static Acknowledgement acknowledgement(dev.quoin.kv.@Nullable Acknowledgement level) {
    return level == null
        ? Acknowledgement.ACKNOWLEDGEMENT_UNSPECIFIED
        : level == dev.quoin.kv.Acknowledgement.FAST
            ? Acknowledgement.ACKNOWLEDGEMENT_FAST
            : Acknowledgement.ACKNOWLEDGEMENT_STRONG;
  }

  /** Throws {@link IllegalArgumentException} for an unknown acknowledgement level. */
  static dev.quoin.kv.@Nullable Acknowledgement acknowledgement(Acknowledgement level) {
    return switch (level) {
      case ACKNOWLEDGEMENT_UNSPECIFIED -> null;
      case ACKNOWLEDGEMENT_FAST -> dev.quoin.kv.Acknowledgement.FAST;
      case ACKNOWLEDGEMENT_STRONG -> dev.quoin.kv.Acknowledgement.STRONG;
      case UNRECOGNIZED ->
          throw new IllegalArgumentException(
              "unknown acknowledgement level; expected a value defined in kv.proto");
    };
  }

  /** Decodes a consistency level. Throws {@link IllegalArgumentException} for an unknown value. */
  static ReadOptions readOptions(Consistency consistency) {
    return switch (consistency) {
      case CONSISTENCY_UNSPECIFIED -> ReadOptions.DEFAULT;
      case CONSISTENCY_LINEARIZABLE -> ReadOptions.of(dev.quoin.kv.Consistency.LINEARIZABLE);
      case CONSISTENCY_SEQUENTIAL -> ReadOptions.of(dev.quoin.kv.Consistency.SEQUENTIAL);
      case CONSISTENCY_EVENTUAL -> ReadOptions.of(dev.quoin.kv.Consistency.EVENTUAL);
      case CONSISTENCY_LOCAL -> ReadOptions.of(dev.quoin.kv.Consistency.LOCAL);
      case CONSISTENCY_QUORUM -> ReadOptions.of(dev.quoin.kv.Consistency.QUORUM);
      case UNRECOGNIZED ->
          throw new IllegalArgumentException(
              "unknown consistency level; expected a value defined in kv.proto");
    };
  }

  /** Captures the backing array of a byte string, if it consists of exactly one. */
  private static final class BackingArray extends ByteOutput {
    private @Nullable Bytes whole;
    private boolean begun;

    /** Captures the array. Only this method gets one that may be retained after the call. */
    @Override
    public void writeLazy(byte[] value, int offset, int length) {
      whole = begun ? null : UnsafeBytes.wrap(value, offset, length);
      begun = true;
    }

    @Override
    public void write(byte value) {
      markFragmented();
    }

    @Override
    public void write(byte[] value, int offset, int length) {
      markFragmented();
    }

    @Override
    public void write(ByteBuffer value) {
      markFragmented();
    }

    @Override
    public void writeLazy(ByteBuffer value) {
      markFragmented();
    }

    private void markFragmented() {
      begun = true;
      whole = null;
    }
  }
}
