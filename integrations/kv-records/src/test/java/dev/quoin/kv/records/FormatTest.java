package dev.quoin.kv.records;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Scan;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.reference.VirtualTime;
import dev.quoin.kv.testkit.TestKv;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Pins format 1 of tables and queues. Stored data must stay readable, so these bytes never change.
 */
class FormatTest {
  private static Bytes tuple(Object... components) {
    return Stream.of(components)
        .map(
            each ->
                each instanceof Number number
                    ? Keys.NUMBER.encode(number.longValue())
                    : Keys.TEXT.encode((String) each))
        .reduce(Bytes.EMPTY, Bytes::concat);
  }

  private static Map<Bytes, Bytes> contents(Kv kv) {
    return kv.keyspace("shop").scan(Scan.prefix(utf8("{shop}"))).entries().stream()
        .collect(
            Collectors.toMap(
                entry -> Keys.withoutPrefix(utf8("{shop}"), entry.key()), Entry::value));
  }

  @Test
  void tableHasTheDocumentedEntries(@TestKv Kv kv) {
    RecordStore shop = RecordStore.of(kv, "shop");
    Index<String, String> plain = Index.of("a", String.class, row -> row);
    Index<String, String> unique = Index.unique("b", String.class, row -> row);
    shop.table("t", Long.class, Codec.utf8(), plain, unique).put(1L, "x");
    var old = shop.table("t", Long.class, Codec.utf8(), plain);
    old.put(1L, "y");
    old.put(2L, "z");

    assertThat(contents(kv))
        .isEqualTo(
            Map.of(
                tuple("t", 1), utf8("y"),
                tuple("t", 2), utf8("z"),
                tuple("t#indexes"), utf8("1\na 1 plain READY\nb 1 unique NOTED"),
                tuple("t/a", 1, "y", 1), tuple(1),
                tuple("t/a", 1, "z", 2), tuple(2),
                tuple("t/b", 1, "x"), tuple(1),
                tuple("t/b#notes", 1, 1), utf8("x"),
                tuple("t/b#notes", 1, 2), utf8("\0no row\0")));
    assertThat(old.by(plain).all().page(1, null).nextToken())
        .contains("AeF15TEAAAASe3Nob3B9AnQvYQAVAQJ5ABUBFQE");

    kv.keyspace("shop").put(old.schema.listKey, utf8("2"));
    Checks.assertFails(ErrorCode.FORMAT_TOO_NEW, () -> old.insert(3L, "x"), "table t");
  }

  @Test
  void queueHasTheDocumentedEntries(@TestKv Kv kv) {
    VirtualTime time = new VirtualTime(1);
    RecordStore.of(kv, "shop")
        .withPlatform(new Platform(time, time, () -> 7, Platform.system().files()))
        .queue("q", Codec.utf8())
        .addIfAbsent("id", "x");

    assertThat(contents(kv))
        .isEqualTo(
            Map.of(
                tuple("q#payload", "id"), utf8("x"),
                tuple("q#state", "id"), tuple(1, "WAITING", 0, time.wallMillis(), 7),
                tuple("q#due", time.wallMillis(), "id", 7), Bytes.EMPTY));
  }
}
