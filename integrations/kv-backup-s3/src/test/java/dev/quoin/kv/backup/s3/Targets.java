package dev.quoin.kv.backup.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.backup.BackupTarget;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.internal.FakeClock;
import java.util.HashMap;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Opens S3 targets that connect to the tests' loopback servers. */
final class Targets {
  static final String ID = "test-id";
  static final String SECRET = "test/secret+key";

  private Targets() {}

  static Map<String, String> environment(int port) {
    return new HashMap<>(
        Map.of(
            "AWS_ACCESS_KEY_ID",
            ID,
            "AWS_SECRET_ACCESS_KEY",
            SECRET,
            "AWS_ENDPOINT_URL",
            "http://127.0.0.1:" + port));
  }

  static BackupTarget open(String location, Map<String, String> environment) {
    return new S3TargetFactory().open(location, environment, Platform.system());
  }

  /** Opens a target whose timeouts follow {@code clock}. */
  static BackupTarget open(String location, int port, FakeClock clock) {
    clock.setWallMillis(System.currentTimeMillis()); // The server checks the date of a signature.
    return new S3TargetFactory()
        .open(location, environment(port), Platform.system().withClock(clock));
  }

  static KvException assertFails(ErrorCode code, String text, ThrowingCallable call) {
    KvException failure = catchThrowableOfType(KvException.class, call);
    assertThat(failure).hasMessageContaining(text).hasMessageNotContaining(SECRET);
    assertThat(failure.code()).as(failure.getMessage()).isEqualTo(code);
    return failure;
  }
}
