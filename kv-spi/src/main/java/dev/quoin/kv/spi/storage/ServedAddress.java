package dev.quoin.kv.spi.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.runtime.FileStore;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The file in a store's directory that says where its application serves it, for the error of a
 * process that finds the directory locked. It is only a hint, so no method throws.
 */
@Internal
public final class ServedAddress {
  private static final String FILE = "served-at";

  private ServedAddress() {}

  /** Records the address. The caller's process must have the directory locked. */
  public static void write(FileStore files, Path directory, String address) {
    try {
      files.replace(directory.resolve(FILE), address.getBytes(UTF_8));
    } catch (IOException e) {
      warn(directory, e);
    }
  }

  /** Removes the address, if there is one. The caller's process must have the directory locked. */
  public static void remove(FileStore files, Path directory) {
    try {
      if (files.exists(directory.resolve(FILE))) {
        files.delete(directory.resolve(FILE));
      }
    } catch (IOException e) {
      warn(directory, e);
    }
  }

  /** Returns how to reach a store that is locked. */
  static String advice(FileStore files, Path directory) {
    try {
      return "the store is served at " + new String(files.readAll(directory.resolve(FILE)), UTF_8);
    } catch (IOException e) {
      return "an application can serve its open store with Node.builder().store(kv).start()";
    }
  }

  private static void warn(Path directory, IOException cause) {
    System.getLogger(ServedAddress.class.getName())
        .log(
            System.Logger.Level.WARNING, "cannot update " + directory.resolve(FILE) + ": " + cause);
  }
}
