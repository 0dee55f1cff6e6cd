package dev.quoin.kv.cluster.shard.peer;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Version;
import dev.quoin.kv.cluster.shard.replica.ReadResult;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.message.Response;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes a {@link ReadResult} as a format byte, the index, a kind byte and the fields of the
 * response. Supports only responses to queries.
 */
final class ReadResultCodec {
  private static final int FORMAT = 1;
  private static final int NOTHING = 1;
  private static final int FOUND = 2;
  private static final int ENTRIES = 3;
  private static final int PAGE = 4;
  private static final int COUNTED = 5;

  private static final int LIFETIME = 6;
  private static final int CHANGES = 7;
  private static final int ENCODED = 8;
  private static final int LOADED = 9;
  private static final int COUNTED_BYTES = 10;

  // The flags of a change. Only a query that asks for expiries gets the second.
  private static final int IS_EXPIRY = 1;
  private static final int EXPIRES = 2;

  private ReadResultCodec() {}

  static Bytes encode(ReadResult result) {
    BinaryWriter out = new BinaryWriter().octet(FORMAT).number(result.index());
    Response response = result.response();
    switch (response) {
      case Response.Found found -> {
        if (found.entry() == null) {
          out.octet(NOTHING);
        } else {
          put(found.entry(), out.octet(FOUND));
        }
      }
      case Response.Entries several -> put(several.entries(), out.octet(ENTRIES));
      case Response.Page page -> put(page.entries(), out.octet(PAGE).octet(page.more() ? 1 : 0));
      case Response.Counted counted when counted.bytes() != 0 ->
          out.octet(COUNTED_BYTES).number(counted.count()).number(counted.bytes());
      case Response.Counted counted -> out.octet(COUNTED).number(counted.count());
      case Response.Lifetime lifetime ->
          out.octet(LIFETIME).octet(lifetime.exists() ? 1 : 0).number(lifetime.expiresAtMillis());
      case Response.Changes changes -> put(changes, out.octet(CHANGES));
      case Response.Loaded loaded -> {
        out.octet(LOADED).flag(loaded.entry() != null);
        if (loaded.entry() != null) {
          put(loaded.entry(), out);
        }
        out.number(loaded.lifetimeMillis());
      }
      case Response.Exported encoded -> out.octet(ENCODED).bytes(encoded.answer());
      default ->
          throw new IllegalArgumentException(
              "response: " + response + " (expected: a response to a query)");
    }
    return out.finish();
  }

  /** Decodes a read result. Its byte strings are views of the input. */
  static ReadResult decode(Bytes input) {
    BinaryReader in = new BinaryReader(input, "read result");
    in.format(FORMAT);
    long index = in.number();
    int kind = in.octet();
    Response response =
        switch (kind) {
          case NOTHING -> Response.Found.NOTHING;
          case FOUND -> new Response.Found(entry(in));
          case ENTRIES -> new Response.Entries(entries(in));
          case PAGE -> {
            boolean more = in.flag("more");
            yield new Response.Page(entries(in), more);
          }
          case COUNTED -> new Response.Counted(in.number());
          case COUNTED_BYTES -> new Response.Counted(in.number(), in.number());
          case LIFETIME -> new Response.Lifetime(in.flag("exists"), in.number());
          case CHANGES -> changes(in);
          case LOADED -> new Response.Loaded(in.flag("exists") ? entry(in) : null, in.number());
          case ENCODED -> new Response.Exported(in.bytes("answer", PeerCalls.MAX_BYTES));
          default -> throw in.malformed("kind: " + kind + " (expected: 1 to 10)");
        };
    in.end();
    return new ReadResult(index, response);
  }

  private static void put(Response.Changes changes, BinaryWriter out) {
    out.number(changes.keyspace()).number(changes.parts().size());
    for (Response.Changes.Part part : changes.parts()) {
      out.number(part.group()).number(part.position()).number(part.changes().size());
      for (Response.Changed each : part.changes()) {
        out.number(each.position()).bytes(each.key()).optional(each.value());
        out.version(each.version()).number(each.millis()).optional(each.previous());
        boolean expires = each.expiresAtMillis() != 0;
        out.octet((each.isExpiry() ? IS_EXPIRY : 0) | (expires ? EXPIRES : 0));
        if (expires) {
          out.number(each.expiresAtMillis());
        }
      }
    }
  }

  private static Response changes(BinaryReader in) {
    int keyspace = in.number("keyspace", 1, Integer.MAX_VALUE);
    int count = in.number("parts", 0, in.remaining() / 3);
    List<Response.Changes.Part> parts = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      parts.add(new Response.Changes.Part(in.number(), in.number(), changed(in)));
    }
    return new Response.Changes(keyspace, parts);
  }

  private static List<Response.Changed> changed(BinaryReader in) {
    int count = in.number("changes", 0, in.remaining() / 8);
    List<Response.Changed> changes = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      changes.add(change(in));
    }
    return changes;
  }

  private static Response.Changed change(BinaryReader in) {
    long position = in.number();
    Bytes key = in.bytes("key", PeerCalls.MAX_BYTES);
    Bytes value = in.optional("value", PeerCalls.MAX_BYTES);
    Version version = in.version();
    long millis = in.number();
    Bytes previous = in.optional("previous", PeerCalls.MAX_BYTES);
    int flags = in.number("flags", 0, IS_EXPIRY | EXPIRES);
    long expiry = (flags & EXPIRES) == 0 ? 0 : in.number();
    return new Response.Changed(
        position, key, value, version, millis, previous, (flags & IS_EXPIRY) != 0, expiry);
  }

  private static void put(List<Entry> entries, BinaryWriter out) {
    out.list(entries, entry -> put(entry, out));
  }

  private static void put(Entry entry, BinaryWriter out) {
    out.bytes(entry.key()).bytes(entry.value()).version(entry.version());
  }

  private static List<Entry> entries(BinaryReader in) {
    // An entry takes at least four bytes, which bounds the allocation for corrupt input.
    int count = in.number("entries", 0, in.remaining() / 4);
    List<Entry> entries = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      entries.add(entry(in));
    }
    return entries;
  }

  private static Entry entry(BinaryReader in) {
    Bytes key = in.bytes("key", PeerCalls.MAX_BYTES);
    return new Entry(key, in.bytes("value", PeerCalls.MAX_BYTES), in.version());
  }
}
