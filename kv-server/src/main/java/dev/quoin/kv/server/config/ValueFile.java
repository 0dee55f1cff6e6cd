package dev.quoin.kv.server.config;

import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.FileStore;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * A file that holds the value of one setting, as used for container secrets. Error messages never
 * quote its content.
 *
 * @param variable the environment variable that names the file, ending in {@value #SUFFIX}
 * @param file the value of that variable
 * @param setting the path of the setting
 */
record ValueFile(String variable, String file, String setting) {
  static final String SUFFIX = "_FILE";

  private static final String ORIGIN = "file named by ";
  private static final int MAX_BYTES = 64 << 10;

  static boolean isSourceOf(ConfigValue value) {
    return value.origin().description().startsWith(ORIGIN);
  }

  ConfigValue read(FileStore files) {
    List<String> lines = decode(bytes(files)).lines().filter(line -> !line.isBlank()).toList();
    if (lines.isEmpty()) {
      throw invalid(file + " is empty; write the value to it or unset the variable");
    }
    String line = lines.get(0);
    boolean secret = Secrets.isSecret(setting);
    // A key mistaken for a path would be quoted in a "no such file" error.
    if (!secret && (line.contains("-----BEGIN") || line.strip().startsWith("{"))) {
      throw invalid(
          "%s contains PEM or JSON rather than a value for %s; to use the file's path as the value, set %s instead"
              .formatted(file, setting, Variables.of(setting)));
    }
    if (lines.size() > 1) {
      throw invalid(
          file + " has " + lines.size() + " lines; it must contain only the value, on one line");
    }
    // Spaces are part of a password, as they are when a client reads the same file.
    return ConfigValueFactory.fromAnyRef(
        secret ? line : line.strip(), ORIGIN + variable + " (" + file + ")");
  }

  private byte[] bytes(FileStore files) {
    if (file.isBlank()) {
      throw invalid("the value is empty; set it to the path of a file, or unset it");
    }
    try {
      Path path = Path.of(file);
      if (files.size(path) > MAX_BYTES) {
        throw invalid(file + " is larger than 64 KiB; it must contain only the value, on one line");
      }
      return files.readAll(path);
    } catch (NoSuchFileException | InvalidPathException e) {
      // The user may have set the variable to the secret itself instead of a path.
      boolean hidden = Secrets.isSecret(setting) && !file.startsWith("/");
      throw invalid(
          (hidden ? "the file it names" : file) + " does not exist; check the path and the mount");
    } catch (AccessDeniedException e) {
      throw invalid(file + " is not readable; check its permissions");
    } catch (IOException e) {
      throw invalid(file + " cannot be read: " + e.getMessage() + "; it must be a regular file");
    }
  }

  private String decode(byte[] bytes) {
    String text = TextFile.decode(bytes);
    if (text.indexOf('\uFFFD') >= 0 || text.indexOf('\0') >= 0) {
      throw invalid(file + " has an unknown encoding; save it as UTF-8");
    }
    return text;
  }

  private KvException invalid(String problem) {
    return Settings.error("variable " + variable + ": " + problem);
  }
}
