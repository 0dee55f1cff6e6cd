package dev.quoin.kv.server.access;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Request.OpenSnapshot.Part;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A snapshot has only the keys that its user may read. */
final class SnapshotAccessTest {
  private static final Bytes OWN = utf8("eu-1");
  private static final Bytes OTHER = utf8("us-1");

  private static Rights rights(String... grants) {
    return new Rights(Stream.of(grants).map(Grant::parse).toList());
  }

  private static Request.OpenSnapshot open(String keyspace) {
    return new Request.OpenSnapshot(List.of(new Part(keyspace, KeyRange.all())), 1_000);
  }

  @Test
  void snapshotIsNarrowedToTheGrantedPrefixes() {
    Rights rights = rights("read:orders/eu-", "write:orders/us-", "read:other/uk-");

    assertThat(rights.missing(open("orders"))).isNull();
    assertThat(((Request.OpenSnapshot) rights.readable(open("orders"))).parts())
        .containsExactly(new Part("orders", KeyRange.prefix(utf8("eu-"))));
  }

  @Test
  void snapshotNeedsSomeReadableKeysInEachKeyspace() {
    assertThat(rights("write:orders").missing(open("orders"))).isEqualTo("read:orders");
    assertThat(rights("read:*").missing(open(Accounts.KEYSPACE))).isEqualTo("admin:*");
  }

  @Test
  void eachReadIsAuthorized() {
    Function<Bytes, Request> get =
        key ->
            new Request.ReadSnapshot(
                Bytes.EMPTY, new Request.GetAll("orders", List.of(key), ReadOptions.DEFAULT));

    assertThat(rights("read:orders/eu-").missing(get.apply(OWN))).isNull();
    assertThat(rights("read:orders/eu-").missing(get.apply(OTHER))).isEqualTo("read:orders");
  }
}
