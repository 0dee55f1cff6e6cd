package dev.quoin.kv.consensus.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import org.junit.jupiter.api.Test;

class DamageStateTest {
  private static final KvException CORRUPT = KvException.notApplied(ErrorCode.DAMAGED, "corrupt");

  private final Damage damage = new Damage();

  @Test
  void scrubForgetsDamageThatDoesNotStopApplying() {
    assertThat(damage.recordRead(CORRUPT)).isTrue();
    assertThat(damage.isParked()).isFalse();

    damage.forgetIfUnchanged(CORRUPT);
    assertThat(damage.cause()).isNull();
  }

  @Test
  void onlyANewEngineImprovesAParkedOrUnusableReplica() {
    damage.park(CORRUPT);
    damage.forgetIfUnchanged(CORRUPT);
    assertThat(damage.cause()).isSameAs(CORRUPT);
    assertThat(damage.isTotal()).isFalse();

    damage.recordTotal(CORRUPT);
    damage.park(CORRUPT);
    assertThat(damage.isTotal()).isTrue();

    damage.clear();
    assertThat(damage.isParked()).isFalse();
  }
}
