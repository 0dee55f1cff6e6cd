package dev.quoin.kv.cluster.shard.log;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.fault.FaultyFiles;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Opens a shared log on files that can fail, for each test. */
abstract class SharedLogFixture {
  @TempDir Path scratch;

  final FaultyFiles files = new FaultyFiles(Platform.system().files());
  TestLog store;

  @BeforeEach
  void open() {
    store = new TestLog(files, scratch.resolve("log"));
  }

  @AfterEach
  void close() {
    files.heal();
    store.close();
  }

  void reopen() {
    close();
    open();
  }

  GroupLog group(long number) {
    return store.log.group(number);
  }

  static Bytes data(long index) {
    return utf8("entry " + index + " ".repeat(180));
  }

  static void append(GroupLog group, int term, long from, long to) {
    for (long index = from; index <= to; index++) {
      group.append(index, term, 1, data(index));
    }
  }

  static SnapshotMetadata snapshot(long index, int term) {
    return new SnapshotMetadata(index, term, utf8("members"), List.of(utf8("chunk"), Bytes.EMPTY));
  }
}
