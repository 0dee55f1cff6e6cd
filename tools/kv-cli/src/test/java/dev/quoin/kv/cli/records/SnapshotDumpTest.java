package dev.quoin.kv.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cli.CommandLineFixture;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotDumpTest {
  @TempDir Path directory;

  private final CommandLineFixture kv = new CommandLineFixture();

  @Test
  void dumpOfASnapshotHasTheSameEntriesAndExpiryTimes() {
    Path store = directory.resolve("store");
    Path plain = directory.resolve("plain.jsonl");
    Path snapshot = directory.resolve("snapshot.jsonl");
    kv.succeed("put", "tea", "3", "--data", store);
    kv.succeed("put", "milk", "1", "--ttl", "1h", "--data", store);

    kv.succeed("dump", plain, "--data", store);
    kv.succeed("dump", snapshot, "--snapshot", "--data", store);

    assertThat(snapshot)
        .hasSameTextualContentAs(plain)
        .content()
        .contains("tea", "milk", "expires");
  }
}
