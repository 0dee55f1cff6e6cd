package dev.quoin.kv.core;

import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import dev.quoin.kv.core.operation.ScannedExpiries;
import dev.quoin.kv.spi.message.Response;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * A scan that is read page by page, each page from its own snapshot. It holds no resources between
 * pages, and so need not be closed. Not thread-safe.
 */
public final class PagedScan {
  private final KeyspaceReads reads;
  private final String keyspace;
  private final Deadline deadline;
  private final ScannedExpiries expiries;
  private @Nullable Scan rest;
  private int pages;

  PagedScan(
      KeyspaceReads reads,
      String keyspace,
      Deadline deadline,
      Scan scan,
      int pages,
      ScannedExpiries expiries) {
    this.reads = reads;
    this.keyspace = keyspace;
    this.deadline = deadline;
    this.expiries = expiries;
    this.rest = scan;
    this.pages = pages;
  }

  /** Returns whether there is another page. There is always a first page, which may be empty. */
  public boolean hasNext() {
    return rest != null && pages > 0;
  }

  /**
   * Reads the next page. Blocks.
   *
   * @throws dev.quoin.kv.KvException as {@link dev.quoin.kv.Keyspace#scan} does
   */
  public Response.Page next() {
    Scan scan = rest;
    if (scan == null || pages <= 0) {
      throw new NoSuchElementException("the scan has no more pages");
    }
    Page page = reads.scan(keyspace, scan, expiries, deadline);
    rest = page.next();
    pages--;
    return new Response.Page(page.entries(), rest != null);
  }
}
