package dev.quoin.kv;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link Keyspace#page} on top of scans. A token is the Base64url encoding of a format
 * byte, a CRC32C of the query and the key, and the last key of the previous page.
 */
record PageTokens(String keyspace, Scan scan) {
  private static final byte FORMAT = 1;
  private static final int HEADER_BYTES = 1 + Integer.BYTES;

  ResultPage<Entry> page(Function<Scan, Page> reader, int size, @Nullable String token) {
    List<Entry> entries = new ArrayList<>();
    for (Scan rest = firstScan(size, token); rest != null; ) {
      Page page = reader.apply(rest);
      entries.addAll(page.entries());
      rest = page.next();
    }
    return result(entries, size);
  }

  CompletableFuture<ResultPage<Entry>> pageAsync(
      Function<Scan, CompletableFuture<Page>> reader, int size, @Nullable String token) {
    return AsyncCalls.call(
        () -> collect(reader, firstScan(size, token), new ArrayList<>()),
        entries -> result(entries, size));
  }

  private static CompletableFuture<List<Entry>> collect(
      Function<Scan, CompletableFuture<Page>> reader, @Nullable Scan rest, List<Entry> entries) {
    return rest == null
        ? CompletableFuture.completedFuture(entries)
        : reader
            .apply(rest)
            .thenCompose(page -> {
              entries.addAll(page.entries());
              return collect(reader, page.next(), entries);
            });
  }

  private @Nullable Scan firstScan(int size, @Nullable String token) {
    if (size < 1) {
      throw invalid("page size: " + size + " (expected: > 0)");
    }
    if (scan.limit() != Long.MAX_VALUE) {
      throw invalid(
          "cannot page through a scan that has a limit; pass it as the page size instead");
    }
    Scan rest = token == null || token.isEmpty() ? scan : scan.after(lastKey(token), 0);
    // One more entry shows whether there is another page.
    return rest == null ? null : rest.limit(size + 1L);
  }

  private ResultPage<Entry> result(List<Entry> entries, int size) {
    return entries.size() <= size
        ? new ResultPage<>(entries, Optional.empty())
        : new ResultPage<>(
            entries.subList(0, size), Optional.of(token(entries.get(size - 1).key())));
  }

  String token(Bytes lastKey) {
    CRC32C checksum = new CRC32C();
    checksum.update(scan.isReverse() ? 1 : 0);
    add(checksum, Bytes.utf8(keyspace));
    add(checksum, scan.range().from());
    add(checksum, scan.range().to());
    add(checksum, lastKey);
    ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + lastKey.length());
    bytes.put(FORMAT).putInt((int) checksum.getValue()).put(lastKey.asByteBuffer());
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
  }

  private static void add(CRC32C checksum, @Nullable Bytes field) {
    checksum.update(
        ByteBuffer.allocate(Integer.BYTES).putInt(0, field == null ? -1 : field.length()));
    if (field != null) {
      checksum.update(field.asByteBuffer());
    }
  }

  private Bytes lastKey(String token) {
    byte[] bytes;
    try {
      bytes = Base64.getUrlDecoder().decode(token);
    } catch (IllegalArgumentException e) {
      throw wrongToken();
    }
    if (bytes.length <= HEADER_BYTES) {
      throw wrongToken();
    }
    Bytes key = UnsafeBytes.wrap(bytes, HEADER_BYTES, bytes.length - HEADER_BYTES);
    // Anyone can compute the checksum, so it is the range that confines the caller.
    if (!scan.range().contains(key) || !token(key).equals(token)) {
      throw wrongToken();
    }
    return key;
  }

  private KvException wrongToken() {
    return invalid(
        "the page token was changed, or belongs to another range or direction; start again without a token");
  }

  private KvException invalid(String why) {
    return KvException.notApplied(ErrorCode.INVALID_ARGUMENT, "keyspace " + keyspace + ": " + why);
  }
}
