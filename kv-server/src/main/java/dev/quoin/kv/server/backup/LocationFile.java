package dev.quoin.kv.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.export.LastLocation;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FileStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;

/** Keeps the backup directory of a cluster's node in a file, since each node mounts it itself. */
record LocationFile(FileStore files, Path file) implements LastLocation {
  static final String NAME = "backup-directory";

  @Override
  public boolean is(String location) {
    try {
      return files.exists(file) && Arrays.equals(files.readAll(file), location.getBytes(UTF_8));
    } catch (IOException e) {
      throw KvException.notApplied(ErrorCode.IO_ERROR, "cannot read " + file + ": " + e, e);
    }
  }

  @Override
  public void set(String location) {
    try {
      files.replace(file, location.getBytes(UTF_8));
    } catch (IOException e) {
      throw KvException.inDoubt(DiskFullException.codeOf(e), "cannot write " + file + ": " + e, e);
    }
  }
}
