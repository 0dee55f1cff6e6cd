package dev.quoin.kv.testkit;

import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.fault.FaultyFiles;
import java.io.IOException;
import java.nio.file.Path;

/** The disk of a node, from one start until the node is killed. */
interface Disk {
  FileStore files();

  /** Returns the data directory of the node. */
  Path directory();

  /** Blocks further changes by the killed node, and returns the disk for its next start. */
  Disk next();

  /** Returns an empty in-memory disk that loses power when the node is killed. */
  static Disk inMemory(String node) {
    return new Memory(new CrashableFiles(), Path.of("/" + node));
  }

  /**
   * Returns a directory on a real disk. All writes survive a kill, as after {@code kill -9}. An
   * engine that bypasses the platform's file I/O cannot be blocked, so a kill closes it normally.
   */
  static Disk at(Path directory) {
    return new Real(new FaultyFiles(Platform.system().files()), directory);
  }

  record Memory(CrashableFiles files, Path directory) implements Disk {
    @Override
    public Disk next() {
      return new Memory(files.afterPowerLoss(Platform.system().random().nextLong()), directory);
    }
  }

  record Real(FaultyFiles files, Path directory) implements Disk {
    @Override
    public Disk next() {
      files.probe(
          (operation, file) -> {
            throw new IOException("the node was killed");
          });
      return at(directory);
    }
  }
}
