package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.Expiry;
import dev.quoin.kv.internal.wire.KindTable;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.time.Instant;

/**
 * Encodes expiry queries and atomic updates.
 *
 * <pre>
 * request              fields
 * 19 get expiry        keyspace, key (bytes), read options
 * 20 update            keyspace, key (bytes), then one of
 *                      1 increment  delta (8 bytes, signed)
 *                      2 append     suffix (bytes)
 *                      3 expire     expiry tag, expiry value, condition (0 always,
 *                                   1 if none, 2 if any, 3 if later, 4 if earlier)
 *                      4 lease      action (0 attach, 1 renew, 2 release, 3 token),
 *                                   ID (8 bytes), ms (varint)
 *
 * response             fields
 * 17 lifetime          0 no entry, 1 no expiry, or 2 followed by the expiry time
 *                      (8 bytes, signed, ms since 1970)
 * 18 updated           optional version, number (8 bytes, signed)
 *
 * expiry tag           value
 * 0 never
 * 1 kept
 * 2 after              ms (64-bit varint, at least 1)
 * 3 at                 ms since 1970 (8 bytes, signed)
 * </pre>
 */
final class UpdateCodec {
  static final int NEVER = 0;
  private static final int KEPT = 1;
  private static final int AFTER = 2;
  private static final int AT = 3;

  private static final int INCREMENT = 1;
  private static final int APPEND = 2;
  private static final int EXPIRE = 3;
  private static final int LEASE = 4;

  private static final int NO_ENTRY = 0;
  private static final int NO_EXPIRY = 1;
  private static final int EXPIRES = 2;

  private UpdateCodec() {}

  static void addRequests(KindTable<Request, FrameWriter, FrameReader> kinds) {
    kinds.add(
        19,
        Request.GetExpiry.class,
        (out, get) -> ValueCodec.write(out.name(get.keyspace()).bytes(get.key()), get.options()),
        in -> new Request.GetExpiry(in.name(), in.bytes(), ValueCodec.readOptions(in)));
    kinds.add(
        20,
        Request.Update.class,
        (out, update) -> write(out.name(update.keyspace()).bytes(update.key()), update.edit()),
        in -> new Request.Update(in.name(), in.bytes(), edit(in)));
  }

  static void addResponses(KindTable<Response, FrameWriter, FrameReader> kinds) {
    kinds.add(17, Response.Lifetime.class, UpdateCodec::write, UpdateCodec::lifetime);
    kinds.add(
        18,
        Response.Updated.class,
        (out, updated) -> {
          ValueCodec.writeOptional(out, updated.version());
          out.fixedLong(updated.number());
        },
        in -> new Response.Updated(ValueCodec.optionalVersion(in), in.fixedLong()));
  }

  private static void write(FrameWriter out, Edit edit) {
    Edit.Type type = Edit.Type.of(edit);
    out.unsignedByte(
        switch (type) {
          case INCREMENT -> INCREMENT;
          case APPEND -> APPEND;
          case EXPIRE -> EXPIRE;
          case LEASE -> LEASE;
        });
    switch (type) {
      case INCREMENT -> out.fixedLong(((Edit.Increment) edit).delta());
      case APPEND -> out.bytes(((Edit.Append) edit).suffix());
      case EXPIRE -> {
        Edit.Expire expire = (Edit.Expire) edit;
        out.unsignedByte(tag(expire.expiry()));
        writeValue(out, expire.expiry());
        out.unsignedByte(
            switch (expire.when()) {
              case ALWAYS -> 0;
              case IF_NONE -> 1;
              case IF_ANY -> 2;
              case IF_LATER -> 3;
              case IF_EARLIER -> 4;
            });
      }
      case LEASE -> {
        Edit.Lease lease = (Edit.Lease) edit;
        out.unsignedByte(lease.action().number());
        out.fixedLong(lease.id());
        out.varLong(lease.millis());
      }
    }
  }

  private static Edit edit(FrameReader in) {
    int edit = in.unsignedByte();
    return switch (edit) {
      case INCREMENT -> new Edit.Increment(in.fixedLong());
      case APPEND -> new Edit.Append(in.bytes());
      case EXPIRE -> new Edit.Expire(expiry(in, in.unsignedByte()), when(in));
      case LEASE -> lease(in);
      default -> throw Frame.malformed("update type: " + edit + " (expected: 1 to 4)");
    };
  }

  private static Edit lease(FrameReader in) {
    int action = in.unsignedByte();
    try {
      return new Edit.Lease(Edit.Lease.Action.of(action), in.fixedLong(), in.varLong());
    } catch (IllegalArgumentException e) {
      throw Frame.malformed(String.valueOf(e.getMessage()));
    }
  }

  private static Edit.When when(FrameReader in) {
    int when = in.unsignedByte();
    return switch (when) {
      case 0 -> Edit.When.ALWAYS;
      case 1 -> Edit.When.IF_NONE;
      case 2 -> Edit.When.IF_ANY;
      case 3 -> Edit.When.IF_LATER;
      case 4 -> Edit.When.IF_EARLIER;
      default -> throw Frame.malformed("expiry condition: " + when + " (expected: 0 to 4)");
    };
  }

  /** Returns the two-bit tag of an expiry. */
  static int tag(Expiry expiry) {
    return switch (expiry) {
      case Expiry.Never _ -> NEVER;
      case Expiry.Kept _ -> KEPT;
      case Expiry.After _ -> AFTER;
      case Expiry.At _ -> AT;
    };
  }

  static void writeValue(FrameWriter out, Expiry expiry) {
    switch (expiry) {
      case Expiry.Never _, Expiry.Kept _ -> {}
      case Expiry.After after -> out.varLong(after.millis());
      case Expiry.At at -> out.fixedLong(at.epochMillis());
    }
  }

  static Expiry expiry(FrameReader in, int tag) {
    return switch (tag) {
      case NEVER -> Expiry.NEVER;
      case KEPT -> Expiry.KEPT;
      case AFTER -> {
        long millis = in.varLong();
        if (millis <= 0) {
          throw Frame.malformed(
              "time to live: " + Long.toUnsignedString(millis) + " ms (expected: 1 to 2^63 - 1)");
        }
        yield Expiry.after(Duration.ofMillis(millis));
      }
      case AT -> Expiry.at(Instant.ofEpochMilli(in.fixedLong()));
      default -> throw Frame.malformed("expiry type: " + tag + " (expected: 0 to 3)");
    };
  }

  private static void write(FrameWriter out, Response.Lifetime response) {
    if (!response.exists()) {
      out.unsignedByte(NO_ENTRY);
    } else if (response.expiresAtMillis() == 0) {
      out.unsignedByte(NO_EXPIRY);
    } else {
      out.unsignedByte(EXPIRES);
      out.fixedLong(response.expiresAtMillis());
    }
  }

  private static Response.Lifetime lifetime(FrameReader in) {
    int tag = in.unsignedByte();
    return switch (tag) {
      case NO_ENTRY -> Response.Lifetime.NOTHING;
      case NO_EXPIRY -> new Response.Lifetime(true, 0);
      case EXPIRES -> new Response.Lifetime(true, in.fixedLong());
      default -> throw Frame.malformed("lifetime type: " + tag + " (expected: 0 to 2)");
    };
  }
}
