package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.Expiry;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.time.Instant;

/**
 * What is asked and told of expiry, and changes of an entry from what it is, as bytes. The types go
 * on where those of {@code ClusterCodec} end. Only a node whose {@link Welcome} has the feature
 * {@link Feature#UPDATES} knows them.
 *
 * <pre>
 *  request              fields
 *  19 get expiry        keyspace, key (bytes), read options
 *  20 update            keyspace, key (bytes), and
 *                       1 increment  what is added (8 bytes, signed)
 *                       2 append     bytes
 *                       3 expire     form of the expiry, its value,
 *                                    0 always, 1 if none, 2 if any, 3 if later, 4 if earlier
 *                       4 lease      0 attach, 1 renew, 2 release, 3 token;
 *                                    id (8 bytes), ms (varint)
 *
 *  response
 *  17 lifetime          0 no entry, 1 it stays, 2 and from when on it is absent
 *                       (8 bytes, signed: ms since 1970)
 *  18 updated           maybe a version, number (8 bytes, signed)
 *
 *  form of an expiry    value
 *  0 never
 *  1 kept
 *  2 after              ms (varint of 64 bits, from 1)
 *  3 at                 ms since 1970 (8 bytes, signed)
 * </pre>
 */
final class UpdateCodec {
  static final int GET_EXPIRY = 19;
  static final int UPDATE = 20;

  static final int LIFETIME = 17;
  static final int UPDATED = 18;

  static final int NEVER = 0;
  private static final int KEPT = 1;
  private static final int AFTER = 2;
  private static final int AT = 3;

  private static final int INCREMENT = 1;
  private static final int APPEND = 2;
  private static final int EXPIRE = 3;
  private static final int LEASE = 4;

  private static final int NO_ENTRY = 0;
  private static final int STAYS = 1;
  private static final int EXPIRES = 2;

  private UpdateCodec() {}

  static Request getExpiry(FrameReader in) {
    return new Request.GetExpiry(in.name(), in.bytes(), ValueCodec.readOptions(in));
  }

  static void write(FrameWriter out, Edit edit) {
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
        out.unsignedByte(form(expire.expiry()));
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

  static Request update(FrameReader in) {
    return new Request.Update(in.name(), in.bytes(), edit(in));
  }

  private static Edit edit(FrameReader in) {
    int edit = in.unsignedByte();
    return switch (edit) {
      case INCREMENT -> new Edit.Increment(in.fixedLong());
      case APPEND -> new Edit.Append(in.bytes());
      case EXPIRE -> new Edit.Expire(expiry(in, in.unsignedByte()), when(in));
      case LEASE -> lease(in);
      default -> throw Frame.malformed("edit of an update: " + edit + " (expected: 1 to 4)");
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
      default -> throw Frame.malformed("condition to expire: " + when + " (expected: 0 to 4)");
    };
  }

  /** Returns the form of an expiry, of two bits. */
  static int form(Expiry expiry) {
    if (expiry instanceof Expiry.Never) {
      return NEVER;
    }
    return expiry instanceof Expiry.Kept ? KEPT : expiry instanceof Expiry.After ? AFTER : AT;
  }

  static void writeValue(FrameWriter out, Expiry expiry) {
    if (expiry instanceof Expiry.After after) {
      out.varLong(after.millis());
    } else if (expiry instanceof Expiry.At at) {
      out.fixedLong(at.epochMillis());
    }
  }

  static Expiry expiry(FrameReader in, int form) {
    return switch (form) {
      case NEVER -> Expiry.NEVER;
      case KEPT -> Expiry.KEPT;
      case AFTER -> {
        long millis = in.varLong();
        if (millis <= 0) {
          throw Frame.malformed(
              "expiry after " + Long.toUnsignedString(millis) + " ms (expected: 1 to 2^63 - 1)");
        }
        yield Expiry.after(Duration.ofMillis(millis));
      }
      case AT -> Expiry.at(Instant.ofEpochMilli(in.fixedLong()));
      default -> throw Frame.malformed("form of an expiry: " + form + " (expected: 0 to 3)");
    };
  }

  static void write(FrameWriter out, Response.Lifetime response) {
    out.unsignedByte(LIFETIME);
    if (!response.exists()) {
      out.unsignedByte(NO_ENTRY);
    } else if (response.expiresAtMillis() == 0) {
      out.unsignedByte(STAYS);
    } else {
      out.unsignedByte(EXPIRES);
      out.fixedLong(response.expiresAtMillis());
    }
  }

  static Response lifetime(FrameReader in) {
    int form = in.unsignedByte();
    return switch (form) {
      case NO_ENTRY -> Response.Lifetime.NOTHING;
      case STAYS -> new Response.Lifetime(true, 0);
      case EXPIRES -> new Response.Lifetime(true, in.fixedLong());
      default -> throw Frame.malformed("form of a lifetime: " + form + " (expected: 0 to 2)");
    };
  }

  static void write(FrameWriter out, Response.Updated response) {
    out.unsignedByte(UPDATED);
    ValueCodec.writeMaybe(out, response.version());
    out.fixedLong(response.number());
  }

  static Response updated(FrameReader in) {
    return new Response.Updated(ValueCodec.maybeVersion(in), in.fixedLong());
  }
}
