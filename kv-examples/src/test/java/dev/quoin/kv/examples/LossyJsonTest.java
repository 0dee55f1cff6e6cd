package dev.quoin.kv.examples;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.TypedEntry;
import dev.quoin.kv.json.JsonCodec;
import dev.quoin.kv.records.Index;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.testkit.TestKv;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What is stored with a class that the codec refuses stays within reach. */
class LossyJsonTest {
  record Sku(String code) {}

  record Cart(Map<Sku, Integer> items, boolean paid) {}

  private static final Cart CART = new Cart(Map.of(new Sku("tv"), 2), false);
  private static final String STORED = "{\"items\":{\"Sku[code=tv]\":2},\"paid\":false}";

  @Test
  void keyFindsItsEntry(@TestKv Kv kv) {
    kv.keyspace("prices").put(utf8(STORED), utf8("100"));
    var prices = kv.keyspace("prices").typed(JsonCodec.of(Cart.class), Codec.utf8());

    assertThat(prices.get(CART).map(TypedEntry::value)).contains("100");
    assertThat(prices.delete(CART)).isTrue();
  }

  @Test
  void rowCanBeReadReplacedAndDeleted(@TestKv Kv kv) {
    RecordStore shop = RecordStore.of(kv, "shop");
    shop.table("carts", Long.class, Codec.utf8()).insert(1L, STORED);
    shop.table("carts", Long.class, Codec.utf8()).insert(2L, STORED);
    var carts =
        shop.table(
            "carts",
            Long.class,
            JsonCodec.of(Cart.class),
            Index.of("size", Integer.class, (Cart cart) -> cart.items().size()));

    assertThatThrownBy(() -> carts.insert(3L, CART)).hasMessageContaining("/items/");
    assertThat(carts.get(1L).orElseThrow().items()).containsValue(2);
    carts.update(1L, _ -> new Cart(Map.of(), true));
    carts.delete(2L);

    assertThat(carts.get(1L)).contains(new Cart(Map.of(), true));
    assertThat(carts.count()).isOne();
  }
}
