package dev.quoin.kv.cluster.requests;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Scan;
import dev.quoin.kv.cluster.Answer;
import dev.quoin.kv.cluster.RoutingContext;
import dev.quoin.kv.core.RequestService;
import dev.quoin.kv.core.StoreService;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.ScannedExpiries;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.routing.ShardMap.Shard;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A scan that merges the keys of several shards. For each page, it reads the next entries from
 * every shard, and ends the page at the first key after which some shard has unread entries.
 * Entries beyond that key are discarded and read again for the next page, at a later point in time,
 * so nothing is retained between pages.
 *
 * <p>To discard little, each shard is asked for the share that it contributed to the previous page,
 * because most keys with a common prefix may be in one shard.
 */
final class MergedPages implements RequestService.Pages {
  /** The minimum to request from a shard, unless the whole page is smaller. */
  private static final int MIN_SHARD_BYTES = 16 << 10;

  /** The limit up to which merging a page costs less than handing it to another thread. */
  private static final int MAX_INLINE_ENTRIES = 100;

  private static final int MIN_WAVE_SHARDS = 3;

  private final Shards shards;
  private final KeyspaceRoute keyspace;
  private List<Shard> targets = List.of();
  private final Consistency consistency;
  private final ScannedExpiries expiries;
  private final Executor executor;

  /** The fraction of a page that each shard is expected to contribute. */
  private double[] shares = {};

  /** Includes the read token of the pages so far, so that later pages never read older state. */
  private RoutingContext routing;

  private @Nullable Scan rest;
  private int pages;
  private boolean begun;

  /** Long pages are merged on {@code executor}, to keep that work off the shards' threads. */
  MergedPages(Shards shards, RoutingContext routing, Request.Scan request, Executor executor) {
    shards.checkFeatures(request);
    Scan scan = request.scan();
    this.shards = shards;
    this.routing = routing;
    this.keyspace = routing.keyspace(request.keyspace());

    this.consistency = shards.consistency(keyspace, scan.readOptions().consistency());
    this.expiries = ScannedExpiries.of(request);
    this.executor = executor;

    this.rest = scan.pageBytes(Math.min(scan.pageBytes(), StoreService.MAX_PAGE_BYTES));
    this.pages = request.pages();
  }

  @Override
  public boolean hasNext() {
    return rest != null && pages > 0;
  }

  @Override
  public void next(RequestService.Caller caller) {
    Scan scan = rest;
    if (scan == null || pages <= 0) {
      throw new NoSuchElementException("the scan has ended");
    }
    pages--;
    Cutovers cutovers = shards.cutovers();
    var _ =
        cutovers
            .across(
                cutovers.isOutdated(routing) ? routing.withMap(shards.map()) : routing,
                now -> page(now, scan))
            .whenComplete((answer, failure) -> {
              if (failure == null) {
                routing = routing.withSeen(answer.seen());
                caller.answer(routing.envelope(answer));
              } else {
                caller.fail(Futures.unwrap(failure));
              }
            });
  }

  /** Reads only the first page, from the shards of the map that the request was routed by. */
  CompletableFuture<Answer> first() {
    return page(routing, Objects.requireNonNull(rest));
  }

  private CompletableFuture<Answer> page(RoutingContext now, Scan scan) {
    if (targets.isEmpty() || now.map().epoch() != routing.map().epoch()) {
      routing = now;
      targets = now.map().shards(keyspace, scan.range());
      shares = new double[targets.size()];
      Arrays.fill(shares, 1.0 / shares.length);
    }
    IntFunction<Query> queries =
        i ->
            new Query.ReadPage(
                keyspace.number(), scan.pageBytes(bytes(scan.pageBytes(), shares[i])), expiries);
    CompletableFuture<List<Answer>> parts =
        shares.length == 1 && !begun
            ? shards
                .readOne(routing, targets.get(0), queries.apply(0), consistency)
                .thenApply(List::of)
            : readInWaves(scan, queries, 0, List.of());
    begun = true;
    Function<List<Answer>, Answer> join = answers -> join(scan, answers);
    return scan.limit() <= MAX_INLINE_ENTRIES
        ? parts.thenApply(join)
        : parts.thenApplyAsync(join, executor);
  }

  /**
   * Reads the shards from position {@code from} on. Each returns at least one entry, however large,
   * so only some are read at once, and their entries are cut to one page before the next are.
   */
  private CompletableFuture<List<Answer>> readInWaves(
      Scan scan, IntFunction<Query> queries, int from, List<Answer> earlier) {
    int wave =
        Math.max(
            MIN_WAVE_SHARDS,
            (int) Share.PAGE_OF_SHARDS.of(shards.heap()) / Shards.entryBytes(keyspace));
    int to = (int) Math.min(targets.size(), (long) from + wave);
    return shards
        .readAll(
            routing,
            keyspace,
            targets.subList(from, to),
            i -> queries.apply(from + i),
            consistency,
            Long.MAX_VALUE)
        .thenCompose(answers -> {
          List<Answer> all = new ArrayList<>(earlier);
          all.addAll(answers);
          return to == targets.size()
              ? CompletableFuture.completedFuture(all)
              : readInWaves(scan, queries, to, List.of(merge(scan, all)));
        });
  }

  private int bytes(int pageBytes, double share) {
    double floor = Math.max(MIN_SHARD_BYTES, pageBytes / (4.0 * shares.length));
    return (int) Math.min(pageBytes, Math.max(floor, pageBytes * share));
  }

  private Answer join(Scan scan, List<Answer> answers) {
    if (answers.get(0).response() instanceof Response.Moved) {
      rest = null;
      return answers.get(0);
    }
    Answer merged = merge(scan, answers);
    Response.Page page = (Response.Page) merged.response();
    List<Entry> entries = page.entries();
    int count = entries.size();
    rest = page.more() && count > 0 ? scan.after(entries.get(count - 1).key(), count) : null;
    if (answers.size() == shares.length) {
      updateShares(pages(answers), entries, order(scan));
    }
    return new Answer(new Response.Page(entries, rest != null), merged.seen());
  }

  private static Comparator<Bytes> order(Scan scan) {
    return scan.isReverse() ? Comparator.reverseOrder() : Comparator.naturalOrder();
  }

  private static List<Response.Page> pages(List<Answer> answers) {
    return answers.stream().map(answer -> (Response.Page) answer.response()).toList();
  }

  /** Returns the page that one shard would return if it held the entries of all of these. */
  private static Answer merge(Scan scan, List<Answer> answers) {
    Comparator<Bytes> order = order(scan);
    List<Response.Page> parts = pages(answers);
    Bytes end = end(parts, order);
    List<Entry> merged = new ArrayList<>();
    for (Response.Page part : parts) {
      merged.addAll(part.entries());
    }
    // The input consists of sorted runs, which List.sort merges cheaply.
    merged.sort(Comparator.comparing(Entry::key, order));
    int count = length(scan, merged, end, order);
    boolean more = end != null || count < merged.size();
    return new Answer(
        new Response.Page(List.copyOf(merged.subList(0, count)), more),
        AnswerCollector.seen(answers));
  }

  /** Returns the last key up to which all shards were read, or null if all are exhausted. */
  private static @Nullable Bytes end(List<Response.Page> parts, Comparator<Bytes> order) {
    Bytes end = null;
    for (Response.Page part : parts) {
      if (part.more()) {
        Bytes last = part.entries().getLast().key();
        end = end == null || order.compare(last, end) < 0 ? last : end;
      }
    }
    return end;
  }

  /** Returns how many of the merged entries belong in the page. */
  private static int length(
      Scan scan, List<Entry> merged, @Nullable Bytes end, Comparator<Bytes> order) {
    long bytes = 0;
    int count = 0;
    for (Entry entry : merged) {
      if (bytes >= scan.pageBytes()
          || count >= scan.limit()
          || (end != null && order.compare(entry.key(), end) > 0)) {
        break;
      }
      bytes += entry.key().length() + entry.value().length();
      count++;
    }
    return count;
  }

  private void updateShares(List<Response.Page> parts, List<Entry> page, Comparator<Bytes> order) {
    if (page.isEmpty()) {
      return;
    }
    Bytes last = page.getLast().key();
    for (int i = 0; i < shares.length; i++) {
      long contributed =
          parts.get(i).entries().stream()
              .takeWhile(entry -> order.compare(entry.key(), last) <= 0)
              .count();
      shares[i] = (double) contributed / page.size();
    }
  }
}
