package dev.quoin.kv.transport.netty.codec;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The {@link Samples} that need the feature {@code WATCHES}. */
final class WatchSamples {
  private WatchSamples() {}

  static Map<String, Request> requests() {
    Map<String, Request> all = new LinkedHashMap<>();
    all.put("watch", new Request.Watch("a", KeyRange.all(), Bytes.EMPTY, false, 0));
    all.put(
        "watch-on", new Request.Watch("a", KeyRange.atLeast(utf8("m")), utf8("token"), true, 5000));
    all.put(
        "watch-with-expiries", new Request.Watch("a", KeyRange.all(), Bytes.EMPTY, false, 0, true));
    return all;
  }

  static Map<String, Response> responses() {
    Version version = new Version(9, 1);
    Response.Changes.Part some =
        new Response.Changes.Part(
            7,
            300,
            List.of(
                new Response.Changed(298, utf8("x"), utf8("1"), version, 5000, null),
                new Response.Changed(299, utf8("x"), null, version, 5001, utf8("1"), true)));
    Map<String, Response> all = new LinkedHashMap<>();
    all.put(
        "changes",
        new Response.Changes(3, List.of(some, new Response.Changes.Part(8, 5, List.of()))));
    Response.Changed expiring = some.changes().getFirst().expiringAt(6000);
    all.put(
        "changes-with-expiries",
        new Response.Changes(
            3, List.of(new Response.Changes.Part(7, 300, List.of(expiring))), 5002));
    return all;
  }
}
