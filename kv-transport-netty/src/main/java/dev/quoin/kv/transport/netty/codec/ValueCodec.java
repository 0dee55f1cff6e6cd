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
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What requests and responses share, as bytes.
 *
 * <pre>
 *  version         index (varint of 64 bits), ordinal (varint of 32)
 *  maybe a version 0, or 1 and the version
 *  entry           key (bytes), value (bytes), version
 *  entries         how many (varint), each
 *  range           0, 1 has a first key, 2 has an end, 3 has both; the keys that it has (bytes)
 *  read options    0 default, 1 linearizable, 2 sequential, 3 eventual, 4 local, 5 quorum
 *  put options     0 always, 1 if the version is (version), 2 if absent; and 4 times the form of the
 *                  expiry, whose value follows, as {@code UpdateCodec} has them; and 16 if one
 *                  replica must have it, 32 if a majority must
 *  delete options  0 always, 1 if the version is (version); and 16 or 32 as above
 * </pre>
 */
final class ValueCodec {
  /** The shortest entry: two lengths and a version. */
  private static final int LEAST_ENTRY_BYTES = 4;

  private static final int ALWAYS = 0;
  private static final int IF_VERSION = 1;
  private static final int IF_ABSENT = 2;

  /** Where the form of an expiry begins, behind the two bits of the condition. */
  private static final int EXPIRY_SHIFT = 2;

  private static final int CONDITION = (1 << EXPIRY_SHIFT) - 1;

  /** Where it stands who must have a write. */
  private static final int ACKNOWLEDGEMENT_SHIFT = 4;

  private static final int MAX_PUT_FORM = (3 << ACKNOWLEDGEMENT_SHIFT) - 1;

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

  static void writeMaybe(FrameWriter out, @Nullable Version version) {
    out.unsignedByte(version == null ? 0 : 1);
    if (version != null) {
      write(out, version);
    }
  }

  static @Nullable Version maybeVersion(FrameReader in) {
    return flag(in, "whether there is a version") ? version(in) : null;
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
    int count = in.count(LEAST_ENTRY_BYTES, "number of entries");
    List<Entry> entries = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      entries.add(entry(in));
    }
    return entries;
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
    int form = in.unsignedByte();
    if (form > (FROM | TO)) {
      throw Frame.malformed("form of a range: " + form + " (expected: 0 to 3)");
    }
    @Nullable Bytes from = (form & FROM) != 0 ? in.bytes() : null;
    @Nullable Bytes to = (form & TO) != 0 ? in.bytes() : null;
    return form == 0 ? KeyRange.all() : new KeyRange(from, to);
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
    int others =
        UpdateCodec.form(options.expiry()) << EXPIRY_SHIFT | form(options.acknowledgement());
    if (version != null) {
      out.unsignedByte(IF_VERSION | others);
      write(out, version);
    } else {
      out.unsignedByte((options.mustBeAbsent() ? IF_ABSENT : ALWAYS) | others);
    }
    UpdateCodec.writeValue(out, options.expiry());
  }

  static PutOptions putOptions(FrameReader in) {
    int form = in.unsignedByte();
    if (form > MAX_PUT_FORM) {
      throw Frame.malformed("options of a put: " + form + " (expected: 0 to " + MAX_PUT_FORM + ")");
    }
    int condition = form & CONDITION;
    PutOptions options =
        switch (condition) {
          case ALWAYS -> PutOptions.ALWAYS;
          case IF_VERSION -> PutOptions.ifVersion(version(in));
          case IF_ABSENT -> PutOptions.ifAbsent();
          default ->
              throw Frame.malformed("condition of a put: " + condition + " (expected: 0 to 2)");
        };
    Acknowledgement by = acknowledgement(form);
    options = by == null ? options : options.acknowledged(by);
    int expiry = form >> EXPIRY_SHIFT & CONDITION;
    return expiry == UpdateCodec.NEVER ? options : options.expires(UpdateCodec.expiry(in, expiry));
  }

  private static int form(@Nullable Acknowledgement by) {
    return by == null ? 0 : (by == Acknowledgement.FAST ? 1 : 2) << ACKNOWLEDGEMENT_SHIFT;
  }

  private static @Nullable Acknowledgement acknowledgement(int form) {
    return switch (form >> ACKNOWLEDGEMENT_SHIFT) {
      case 0 -> null;
      case 1 -> Acknowledgement.FAST;
      default -> Acknowledgement.STRONG;
    };
  }

  static void write(FrameWriter out, DeleteOptions options) {
    Version version = options.expectedVersion();
    out.unsignedByte((version == null ? ALWAYS : IF_VERSION) | form(options.acknowledgement()));
    if (version != null) {
      write(out, version);
    }
  }

  static DeleteOptions deleteOptions(FrameReader in) {
    int form = in.unsignedByte();
    int condition = form & ((1 << ACKNOWLEDGEMENT_SHIFT) - 1);
    if (condition > IF_VERSION || form > MAX_PUT_FORM) {
      throw Frame.malformed("options of a delete: " + form + " (expected: 0 or 1, and 16 or 32)");
    }
    DeleteOptions options =
        condition == ALWAYS ? DeleteOptions.ALWAYS : DeleteOptions.ifVersion(version(in));
    Acknowledgement by = acknowledgement(form);
    return by == null ? options : options.acknowledged(by);
  }

  static boolean flag(FrameReader in, String what) {
    int value = in.unsignedByte();
    if (value > 1) {
      throw Frame.malformed(what + ": " + value + " (expected: 0 or 1)");
    }
    return value == 1;
  }
}
