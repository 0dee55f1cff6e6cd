package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Version;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the values that requests and responses share.
 *
 * <pre>
 * version           index (64-bit varint), ordinal (32-bit varint)
 * optional version  0, or 1 followed by the version
 * entry             key (bytes), value (bytes), version
 * entries           count (varint), entries
 * range             flags (1 has a start key, 2 has an end key), then those keys (bytes)
 * read options      0 default, 1 linearizable, 2 sequential, 3 eventual, 4 local, 5 quorum
 * put options       one byte: the condition (0 always, 1 if version, 2 if absent), plus 4 times
 *                   the expiry tag of {@code UpdateCodec}, plus 16 for fast or 32 for strong
 *                   acknowledgement; then the version and the expiry value, if any
 * delete options    one byte: the condition (0 always, 1 if version), plus 16 or 32 as above;
 *                   then the version, if any
 * </pre>
 */
final class ValueCodec {
  /** The minimum encoded size of an entry: two lengths and a version. */
  private static final int MIN_ENTRY_BYTES = 4;

  private static final int ALWAYS = 0;
  private static final int IF_VERSION = 1;
  private static final int IF_ABSENT = 2;

  /** The bit position of the expiry tag in the options byte, above the two condition bits. */
  private static final int EXPIRY_SHIFT = 2;

  private static final int CONDITION = (1 << EXPIRY_SHIFT) - 1;

  /** The bit position of the acknowledgement level in the options byte. */
  private static final int ACKNOWLEDGEMENT_SHIFT = 4;

  private static final int MAX_OPTIONS_TAG = (3 << ACKNOWLEDGEMENT_SHIFT) - 1;

  private static final int FROM = 1;
  private static final int TO = 2;

  private ValueCodec() {}

  static void write(FrameWriter out, Version version) {
    out.varLong(version.index());
    out.varInt(version.ordinal());
  }

  static Version version(FrameReader in) {
    return new Version(in.varLong(), in.varInt());
  }

  static void writeOptional(FrameWriter out, @Nullable Version version) {
    out.unsignedByte(version == null ? 0 : 1);
    if (version != null) {
      write(out, version);
    }
  }

  static @Nullable Version optionalVersion(FrameReader in) {
    return flag(in, "version presence flag") ? version(in) : null;
  }

  static void write(FrameWriter out, Entry entry) {
    out.bytes(entry.key());
    out.bytes(entry.value());
    write(out, entry.version());
  }

  static Entry entry(FrameReader in) {
    return new Entry(in.bytes(), in.bytes(), version(in));
  }

  static void writeEntries(FrameWriter out, List<Entry> entries) {
    out.varInt(entries.size());
    for (Entry entry : entries) {
      write(out, entry);
    }
  }

  static List<Entry> entries(FrameReader in) {
    return in.list(MIN_ENTRY_BYTES, "number of entries", ValueCodec::entry);
  }

  static void write(FrameWriter out, KeyRange range) {
    Bytes from = range.from();
    Bytes to = range.to();
    out.unsignedByte((from == null ? 0 : FROM) | (to == null ? 0 : TO));
    if (from != null) {
      out.bytes(from);
    }
    if (to != null) {
      out.bytes(to);
    }
  }

  static KeyRange range(FrameReader in) {
    int tag = in.unsignedByte();
    if (tag > (FROM | TO)) {
      throw Frame.malformed("range flags: " + tag + " (expected: 0 to 3)");
    }
    @Nullable Bytes from = (tag & FROM) != 0 ? in.bytes() : null;
    @Nullable Bytes to = (tag & TO) != 0 ? in.bytes() : null;
    return tag == 0 ? KeyRange.all() : new KeyRange(from, to);
  }

  static void write(FrameWriter out, ReadOptions options) {
    Consistency consistency = options.consistency();
    out.unsignedByte(consistency == null ? 0 : number(consistency));
  }

  static ReadOptions readOptions(FrameReader in) {
    int number = in.unsignedByte();
    return switch (number) {
      case 0 -> ReadOptions.DEFAULT;
      case 1 -> ReadOptions.of(Consistency.LINEARIZABLE);
      case 2 -> ReadOptions.of(Consistency.SEQUENTIAL);
      case 3 -> ReadOptions.of(Consistency.EVENTUAL);
      case 4 -> ReadOptions.of(Consistency.LOCAL);
      case 5 -> ReadOptions.of(Consistency.QUORUM);
      default -> throw Frame.malformed("consistency: " + number + " (expected: 0 to 5)");
    };
  }

  private static int number(Consistency consistency) {
    return switch (consistency) {
      case LINEARIZABLE -> 1;
      case SEQUENTIAL -> 2;
      case EVENTUAL -> 3;
      case LOCAL -> 4;
      case QUORUM -> 5;
    };
  }

  static void write(FrameWriter out, PutOptions options) {
    Version version = options.expectedVersion();
    int others = UpdateCodec.tag(options.expiry()) << EXPIRY_SHIFT | tag(options.acknowledgement());
    if (version != null) {
      out.unsignedByte(IF_VERSION | others);
      write(out, version);
    } else {
      out.unsignedByte((options.mustBeAbsent() ? IF_ABSENT : ALWAYS) | others);
    }
    UpdateCodec.writeValue(out, options.expiry());
  }

  static PutOptions putOptions(FrameReader in) {
    int tag = in.unsignedByte();
    if (tag > MAX_OPTIONS_TAG) {
      throw Frame.malformed("put options: " + tag + " (expected: 0 to " + MAX_OPTIONS_TAG + ")");
    }
    int condition = tag & CONDITION;
    PutOptions options =
        switch (condition) {
          case ALWAYS -> PutOptions.ALWAYS;
          case IF_VERSION -> PutOptions.ifVersion(version(in));
          case IF_ABSENT -> PutOptions.ifAbsent();
          default -> throw Frame.malformed("put condition: " + condition + " (expected: 0 to 2)");
        };
    Acknowledgement ack = acknowledgement(tag);
    options = ack == null ? options : options.acknowledged(ack);
    int expiry = tag >> EXPIRY_SHIFT & CONDITION;
    return expiry == UpdateCodec.NEVER ? options : options.expires(UpdateCodec.expiry(in, expiry));
  }

  private static int tag(@Nullable Acknowledgement ack) {
    return ack == null ? 0 : (ack == Acknowledgement.FAST ? 1 : 2) << ACKNOWLEDGEMENT_SHIFT;
  }

  private static @Nullable Acknowledgement acknowledgement(int tag) {
    return switch (tag >> ACKNOWLEDGEMENT_SHIFT) {
      case 0 -> null;
      case 1 -> Acknowledgement.FAST;
      default -> Acknowledgement.STRONG;
    };
  }

  static void write(FrameWriter out, DeleteOptions options) {
    Version version = options.expectedVersion();
    out.unsignedByte((version == null ? ALWAYS : IF_VERSION) | tag(options.acknowledgement()));
    if (version != null) {
      write(out, version);
    }
  }

  static DeleteOptions deleteOptions(FrameReader in) {
    int tag = in.unsignedByte();
    int condition = tag & ((1 << ACKNOWLEDGEMENT_SHIFT) - 1);
    if (condition > IF_VERSION || tag > MAX_OPTIONS_TAG) {
      throw Frame.malformed(
          "delete options: " + tag + " (expected: 0 or 1, optionally plus 16 or 32)");
    }
    DeleteOptions options =
        condition == ALWAYS ? DeleteOptions.ALWAYS : DeleteOptions.ifVersion(version(in));
    Acknowledgement ack = acknowledgement(tag);
    return ack == null ? options : options.acknowledged(ack);
  }

  static boolean flag(FrameReader in, String what) {
    int value = in.unsignedByte();
    if (value > 1) {
      throw Frame.malformed(what + ": " + value + " (expected: 0 or 1)");
    }
    return value == 1;
  }
}
