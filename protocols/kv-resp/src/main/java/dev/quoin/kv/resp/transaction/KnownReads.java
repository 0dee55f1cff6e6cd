package dev.quoin.kv.resp.transaction;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The gets of a transaction that the node need not execute, because an earlier part determines
 * their result. The node limits the bytes that a transaction reads, and would count a value for
 * each get.
 */
final class KnownReads {
  /** Finds the response to a part, given the responses to those that were sent. */
  interface Source {
    Response from(List<Response> responses);
  }

  private final Map<Bytes, Source> known = new HashMap<>();

  /**
   * Returns the result that a get would have after the parts so far, or null if it must be sent.
   */
  @Nullable Source find(Bytes key) {
    return known.get(key);
  }

  /** Records a key's value, or with null its absence. */
  void set(Bytes key, @Nullable Bytes value) {
    Response found =
        new Response.Found(
            value == null ? null : new Entry(key, value, QueuedCommand.WRITTEN.version()));
    known.put(key, responses -> found);
  }

  /**
   * Records a part that is sent. Only the node's clock can tell whether a fixed expiry has passed.
   */
  void follow(Request part, Source response) {
    Bytes key = Objects.requireNonNull(part.key());
    if (part.type() == RequestType.GET) {
      known.put(key, response);
    } else if (part instanceof Request.Put put && !(put.options().expiry() instanceof Expiry.At)) {
      set(key, put.value());
    } else if (!keepsValue(part)) {
      known.remove(key);
    }
  }

  private static boolean keepsValue(Request part) {
    return part instanceof Request.Update update
        && update.edit() instanceof Edit.Expire expire
        && !(expire.expiry() instanceof Expiry.At);
  }
}
