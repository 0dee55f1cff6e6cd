package dev.quoin.kv.transport.netty.codec;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.PoolMode;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The {@link Samples} that need the feature {@code UPDATES}. */
final class UpdateSamples {
  private static final Expiry AFTER = Expiry.after(Duration.ofMinutes(5));
  private static final Expiry AT = Expiry.at(Instant.parse("2030-01-01T00:00:00Z"));

  private UpdateSamples() {}

  static Map<String, Request> requests() {
    Map<String, Request> all = new LinkedHashMap<>();
    all.put("put-expires-after", put(PutOptions.ALWAYS.expires(AFTER)));
    all.put("put-if-absent-expires-at", put(PutOptions.ifAbsent().expires(AT)));
    all.put(
        "put-if-version-expiry-kept",
        put(PutOptions.ifVersion(new Version(9, 1)).expires(Expiry.KEPT)));
    all.put("get-expiry", new Request.GetExpiry("default", utf8("key"), ReadOptions.DEFAULT));
    all.put("increment", update(new Edit.Increment(-1)));
    all.put("append", update(new Edit.Append(utf8("more"))));
    for (Edit.When when : Edit.When.values()) {
      all.put(
          "expire-" + when.name().toLowerCase(Locale.ROOT).replace('_', '-'),
          update(new Edit.Expire(AFTER, when)));
    }
    all.put("persist", update(new Edit.Expire(Expiry.NEVER, Edit.When.ALWAYS)));
    all.put(
        "many-updates",
        new Request.Many(List.of(update(new Edit.Increment(1)), update(new Edit.Increment(2)))));
    all.put("finish-upgrade", new Request.FinishUpgrade());
    all.put("put-fast", put(PutOptions.ALWAYS.acknowledged(Acknowledgement.FAST)));
    all.put(
        "put-strong-expires-after",
        put(PutOptions.ALWAYS.expires(AFTER).acknowledged(Acknowledgement.STRONG)));
    all.put(
        "delete-strong",
        new Request.Delete(
            "default", utf8("key"), DeleteOptions.ALWAYS.acknowledged(Acknowledgement.STRONG)));
    all.put("export", new Request.Export(Bytes.utf8("call")));
    all.put("create-pool", new Request.CreatePool("carts", PoolMode.EVENTUAL, 12, "mmap"));
    return all;
  }

  private static Request put(PutOptions options) {
    return new Request.Put("default", utf8("key"), utf8("value"), options);
  }

  private static Request update(Edit edit) {
    return new Request.Update("default", utf8("key"), edit);
  }

  static Map<String, Response> responses() {
    Map<String, Response> all = new LinkedHashMap<>();
    all.put("lifetime", new Response.Lifetime(true, 1_893_456_000_000L));
    all.put("lifetime-stays", new Response.Lifetime(true, 0));
    all.put("lifetime-of-nothing", Response.Lifetime.NOTHING);
    all.put("updated", new Response.Updated(new Version(9, 1), -7));
    all.put("exported", new Response.Exported(Bytes.utf8("answer")));
    all.put("updated-nothing", new Response.Updated(null, 0));
    return all;
  }
}
