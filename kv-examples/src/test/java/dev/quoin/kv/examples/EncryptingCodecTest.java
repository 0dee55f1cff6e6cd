package dev.quoin.kv.examples;

import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.json.JsonCodec;
import dev.quoin.kv.records.Index;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.testkit.TestKv;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class EncryptingCodecTest {
  record OldOrder(String customer, boolean paid) {}

  record NewOrder(String customer, boolean paid, String coupon) {}

  static <T> Codec<T> encrypted(Codec<T> plain, String password) {
    return new EncryptingCodec<>(plain, AesGcmTest.cipher(password).secret());
  }

  @Test
  void updateByAnOldReleaseKeepsTheFieldsAndIndexesOfANewerOne(@TestKv Kv kv) {
    Index<NewOrder, Boolean> paid = Index.of("paid", Boolean.class, NewOrder::paid);
    RecordStore shop = RecordStore.of(kv, "shop");
    var oldRelease = shop.table("orders", Long.class, encrypted(JsonCodec.of(OldOrder.class), "a"));
    var newRelease =
        shop.table("orders", Long.class, encrypted(JsonCodec.of(NewOrder.class), "a"), paid);

    newRelease.insert(17L, new NewOrder("ann", false, "SPRING"));
    oldRelease.update(17L, order -> new OldOrder(order.customer(), true));

    assertThat(newRelease.get(17L)).contains(new NewOrder("ann", true, "SPRING"));
    newRelease.awaitIndexes(Duration.ofMinutes(1));
    assertThat(newRelease.by(paid).equalTo(true).count()).isOne();
    assertThat(newRelease.by(paid).equalTo(false).count()).isZero();
  }

  @Test
  void wrongSecretFailsReadsAndUpdatesAndLeavesTheRow(@TestKv Kv kv) {
    RecordStore shop = RecordStore.of(kv, "shop");
    var right = shop.table("notes", Long.class, encrypted(Codec.utf8(), "a"));
    var wrong = shop.table("notes", Long.class, encrypted(Codec.utf8(), "b"));
    right.insert(1L, "text");

    assertFails(ErrorCode.INVALID_ARGUMENT, () -> wrong.get(1L), "cannot decode");
    assertFails(ErrorCode.INVALID_ARGUMENT, () -> wrong.update(1L, old -> "new"), "cannot decode");
    assertThat(right.get(1L)).contains("text");
  }

  @Test
  void guideShowsThisCodec() throws Exception {
    String source =
        Files.readString(Path.of("src/main/java/dev/quoin/kv/examples/EncryptingCodec.java"));
    assertThat(Files.readString(Path.of("../docs/guides/encryption.md")))
        .contains(source.substring(source.indexOf("public record")));
  }
}
