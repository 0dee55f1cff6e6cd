package dev.quoin.kv.cluster.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import org.junit.jupiter.api.Test;

class DamageStateTest {
  private final KvException corrupt = KvException.notApplied(ErrorCode.DAMAGED, "corrupt");

  private final Damage damage = new Damage();

  @Test
  void scrubForgetsDamageThatDoesNotStopApplying() {
    assertThat(damage.recordRead(corrupt)).isTrue();
    assertThat(damage.isParked()).isFalse();

    damage.forgetIfUnchanged(corrupt);
    assertThat(damage.cause()).isNull();
  }

  @Test
  void onlyANewEngineImprovesAParkedOrUnusableReplica() {
    damage.park(corrupt);
    damage.forgetIfUnchanged(corrupt);
    assertThat(damage.cause()).isSameAs(corrupt);
    assertThat(damage.isTotal()).isFalse();

    damage.recordTotal(corrupt);
    damage.park(corrupt);
    assertThat(damage.isTotal()).isTrue();

    damage.clear();
    assertThat(damage.isParked()).isFalse();
  }
}
