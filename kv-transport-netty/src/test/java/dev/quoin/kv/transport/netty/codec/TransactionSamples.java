package dev.quoin.kv.transport.netty.codec;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The {@link Samples} that need the feature {@code TRANSACTIONS}. */
final class TransactionSamples {
  private static final Request GET = new Request.Get("a", utf8("x"), ReadOptions.DEFAULT);
  private static final List<Request> WRITES =
      List.of(
          new Request.Put("a", utf8("x"), utf8("1"), PutOptions.ALWAYS),
          new Request.Delete("b", utf8("y"), DeleteOptions.ALWAYS),
          new Request.Update("b", utf8("z"), new Edit.Increment(-5)));

  private TransactionSamples() {}

  static Map<String, Request> requests() {
    Map<String, Request> all = new LinkedHashMap<>();
    all.put(
        "transact",
        new Request.Transact(
            List.of(
                new Check.Unchanged("a", utf8("x"), new Version(9, 1)),
                new Check.Unchanged("b", utf8("y"), null),
                new Check.RangeUnchanged("a", KeyRange.atLeast(utf8("m")), 300, -7)),
            WRITES,
            List.of(GET)));
    Check counter = new Check.CounterBetween("a", utf8("x"), -2, Long.MAX_VALUE);
    all.put("transact-counter", new Request.Transact(List.of(counter), List.of(), List.of()));
    all.put("transact-always", new Request.Transact(List.of(), List.of(GET), List.of()));
    return all;
  }

  static Map<String, Response> responses() {
    Entry entry = new Entry(utf8("x"), utf8("1"), new Version(9, 1));
    Map<String, Response> all = new LinkedHashMap<>();
    all.put(
        "transacted",
        new Response.Transacted(
            Response.Transacted.SUCCEEDED,
            List.of(
                Response.Done.INSTANCE, new Response.Counted(1), new Response.Updated(null, -5))));
    all.put(
        "transacted-otherwise",
        new Response.Transacted(2, List.of(new Response.Found(entry), Response.Found.NOTHING)));
    return all;
  }
}
