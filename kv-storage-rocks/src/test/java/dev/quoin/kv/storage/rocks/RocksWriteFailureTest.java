package dev.quoin.kv.storage.rocks;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.internal.TestJvm;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Makes a write fail in a child JVM by limiting its file size with {@code prlimit}. */
@Tag("integration")
class RocksWriteFailureTest {
  private static final Bytes VALUE = value();

  @TempDir Path dir;

  @Test
  void rocksEngineReportsAFailedWriteAsInDoubtAndRejectsWritesUntilReopened() throws Exception {
    assumeTrue(Files.isExecutable(Child.PRLIMIT), "no prlimit to set a limit with");
    List<String> coverageAgent =
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .filter(flag -> flag.startsWith("-javaagent:"))
            .toList();
    new TestJvm(coverageAgent, Child.class, dir.resolve("data")).run(0);

    try (RocksEngine engine = RocksEngine.open(RocksOptions.at(dir.resolve("data")))) {
      Table table = engine.table("t");
      int acknowledged = Integer.parseInt(Files.readString(dir.resolve("data.acknowledged")));
      assertThat(acknowledged).isPositive();
      for (int i = 0; i < acknowledged; i++) {
        assertThat(engine.get(table, utf8("" + i))).isEqualTo(VALUE);
      }
      engine.put(table, utf8("again"), VALUE, Durability.SYNC);
    }
  }

  private static Bytes value() {
    byte[] value = new byte[10_000];
    new Random(1).nextBytes(value);
    return UnsafeBytes.wrap(value);
  }

  /** Writes until a write fails, and then expects every later write to fail. */
  static final class Child {
    static final Path PRLIMIT = Path.of("/usr/bin/prlimit");

    private Child() {}

    public static void main(String[] args) throws Exception {
      Path data = Path.of(args[0]);
      RocksEngine engine = RocksEngine.open(RocksOptions.at(data));
      Table table = engine.table("t");
      String self = Long.toString(ProcessHandle.current().pid());
      Process limiter =
          new ProcessBuilder(PRLIMIT.toString(), "--pid", self, "--fsize=4000000").start();
      expect(limiter.waitFor() == 0, () -> "prlimit succeeds");
      int acknowledged = 0;
      KvException first = null;
      while (first == null) {
        try {
          engine.put(table, utf8("" + acknowledged), VALUE, Durability.BUFFERED);
          acknowledged++;
        } catch (KvException e) {
          first = e;
        }
      }
      expect(first.outcome() == Outcome.IN_DOUBT, () -> "in doubt");
      expect(first.code() == ErrorCode.IO_ERROR, () -> "an I/O error");
      Files.writeString(
          data.resolveSibling(data.getFileName() + ".acknowledged"), "" + acknowledged);
      expectRejected(() -> engine.put(table, utf8("more"), VALUE, Durability.BUFFERED));
      expectRejected(() -> engine.delete(table, utf8("0"), Durability.SYNC));
      expectRejected(engine::sync);
      expectRejected(() -> engine.table("another"));
      expect(VALUE.equals(engine.get(table, utf8("0"))), () -> "reads still succeed");
      engine.close();
      expect(NativeObjects.live() == 0, () -> "no native object leaks");
    }

    private static void expectRejected(Runnable call) {
      try {
        call.run();
      } catch (KvException e) {
        expect(
            e.code() == ErrorCode.IO_ERROR && e.outcome() == Outcome.NOT_APPLIED,
            () -> "IO_ERROR, NOT_APPLIED; found: " + e.code() + " " + e.outcome());
        return;
      }
      throw new AssertionError("a write succeeded after an earlier one failed");
    }

    private static void expect(boolean holds, Supplier<String> description) {
      if (!holds) {
        throw new AssertionError("expected: " + description.get());
      }
    }
  }
}
