package dev.quoin.kv.server.cluster;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Scan;
import dev.quoin.kv.consensus.cluster.Answer;
import dev.quoin.kv.consensus.cluster.RoutingContext;
import dev.quoin.kv.core.StoreService;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.server.dispatch.RequestService;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.routing.ShardMap.Shard;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A scan over shards that each hold some of the keys of its range. For each page all of them are
 * asked for what comes next, and the page ends where the first of them has told all it was asked
 * for. What the others told beyond is read again for the next page: then from a later point in
 * time, and nothing is held while the caller reads.
 *
 * <p>So that little is told in vain, a shard is asked for as much as it gave to the last page: much
 * of a prefix may lie in one shard.
 */
final class MergedPages implements RequestService.Pages {
  /** What a shard is asked for at least, unless the page is smaller. */
  private static final int LEAST_BYTES = 16 << 10;

  private final Shards shards;
  private final KeyspaceRoute keyspace;
  private final List<Shard> concerned;
  private final Consistency consistency;
  private final Executor executor;

  /** How much of a page each shard is expected to give. */
  private final double[] shares;

  /** With what the pages so far have seen: the next one never goes back behind it. */
  private RoutingContext asked;

  private @Nullable Scan rest;
  private int pages;
  private boolean begun;

  /**
   * Makes a scan of which nothing is read.
   *
   * @param executor where pages are put together, which takes longer than an answer's thread has
   */
  MergedPages(Shards shards, RoutingContext asked, Request.Scan request, Executor executor) {
    Scan scan = request.scan();
    this.shards = shards;
    this.asked = asked;
    this.keyspace = asked.keyspace(request.keyspace());
    this.concerned = asked.map().shards(keyspace, scan.range());
    this.consistency = shards.consistency(keyspace, scan.readOptions().consistency());
    this.executor = executor;
    this.shares = new double[concerned.size()];
    Arrays.fill(shares, 1.0 / shares.length);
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
    var unused =
        page(scan)
            .whenComplete(
                (answer, failure) -> {
                  if (failure == null) {
                    asked = asked.withSeen(answer.seen());
                    caller.answer(asked.envelope(answer));
                  } else {
                    caller.fail(Futures.unwrap(failure));
                  }
                });
  }

  private CompletableFuture<Answer> page(Scan scan) {
    List<CompletableFuture<Answer>> parts = new ArrayList<>(shares.length);
    for (int i = 0; i < shares.length; i++) {
      Scan part = scan.pageBytes(bytes(scan.pageBytes(), shares[i]));
      Query query = new Query.ReadPage(keyspace.number(), part);
      boolean whole = shares.length == 1 && !begun;
      parts.add(
          whole
              ? shards.readOne(asked, concerned.get(i), query, consistency)
              : shards.read(asked, concerned.get(i), query, consistency));
    }
    begun = true;
    return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
        .thenApplyAsync(
            all -> join(scan, parts.stream().map(CompletableFuture::join).toList()), executor);
  }

  private int bytes(int pageBytes, double share) {
    double least = Math.max(LEAST_BYTES, pageBytes / (4.0 * shares.length));
    return (int) Math.min(pageBytes, Math.max(least, pageBytes * share));
  }

  private Answer join(Scan scan, List<Answer> answers) {
    if (answers.get(0).response() instanceof Response.Moved) {
      rest = null;
      return answers.get(0);
    }
    Comparator<Bytes> order =
        scan.isReverse() ? Comparator.reverseOrder() : Comparator.naturalOrder();
    List<Response.Page> parts =
        answers.stream().map(answer -> (Response.Page) answer.response()).toList();
    Bytes end = end(parts, order);
    List<Entry> merged = new ArrayList<>();
    for (Response.Page part : parts) {
      merged.addAll(part.entries());
    }
    // Runs that are in order already are merged, not sorted.
    merged.sort(Comparator.comparing(Entry::key, order));
    int count = length(scan, merged, end, order);
    List<Entry> entries = merged.subList(0, count);
    boolean more = end != null || count < merged.size();
    rest = more && count > 0 ? scan.after(entries.get(count - 1).key(), count) : null;
    expect(parts, entries, order);
    return new Answer(new Response.Page(entries, rest != null), AnswerCollector.seen(answers));
  }

  /** Returns the last key up to which every shard has told all it has; null if there is no more. */
  private static @Nullable Bytes end(List<Response.Page> parts, Comparator<Bytes> order) {
    Bytes end = null;
    for (Response.Page part : parts) {
      if (part.more()) {
        Bytes last = part.entries().get(part.entries().size() - 1).key();
        end = end == null || order.compare(last, end) < 0 ? last : end;
      }
    }
    return end;
  }

  /** Returns how many of the entries are the page. */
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

  private void expect(List<Response.Page> parts, List<Entry> page, Comparator<Bytes> order) {
    if (page.isEmpty()) {
      return;
    }
    Bytes last = page.get(page.size() - 1).key();
    for (int i = 0; i < shares.length; i++) {
      long given =
          parts.get(i).entries().stream()
              .takeWhile(entry -> order.compare(entry.key(), last) <= 0)
              .count();
      shares[i] = (double) given / page.size();
    }
  }
}
