package dev.quoin.kv.server.config;

import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.FileStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * A file that holds the value of one setting, the way containers are given secrets. No message
 * quotes its content.
 *
 * @param variable the variable that names it, ending in {@value #SUFFIX}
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
      throw refused(file + " is empty", "the value on one line; fill it or unset the variable");
    }
    String line = lines.get(0);
    boolean secret = Secrets.isSecret(setting);
    // Taken for a path, a key would be quoted in the message that there is no such file.
    if (!secret && (line.contains("-----BEGIN") || line.strip().startsWith("{"))) {
      throw refused(
          file + " holds PEM or JSON",
          "the value of %s; to make this file's path the value, set %s instead"
              .formatted(setting, Variables.of(setting)));
    }
    if (lines.size() > 1) {
      throw refused(file + " has " + lines.size() + " lines", "only the value, on one line");
    }
    // Spaces belong to a password, as they do when a client reads the same file.
    return ConfigValueFactory.fromAnyRef(
        secret ? line : line.strip(), ORIGIN + variable + " (" + file + ")");
  }

  private byte[] bytes(FileStore files) {
    if (file.isBlank()) {
      throw refused("empty", "the path of a file; set or unset it");
    }
    try {
      Path path = Path.of(file);
      if (files.size(path) > MAX_BYTES) {
        throw refused(file + " is larger than 64 KiB", "only the value, on one line");
      }
      return files.readAll(path);
    } catch (NoSuchFileException | InvalidPathException e) {
      // The secret itself may have been put where its path belongs.
      boolean hidden = Secrets.isSecret(setting) && !file.startsWith("/");
      throw refused(
          (hidden ? "the file it names" : file) + " does not exist",
          "the path of a file; check the path and the mount");
    } catch (AccessDeniedException e) {
      throw refused(file + " may not be read", "a readable file; check its permissions");
    } catch (IOException e) {
      throw refused(file + " cannot be read: " + e.getMessage(), "a regular file");
    }
  }

  private String decode(byte[] bytes) {
    String raw = new String(bytes, StandardCharsets.ISO_8859_1);
    boolean utf16 = raw.startsWith("\u00fe\u00ff") || raw.startsWith("\u00ff\u00fe");
    String text = new String(bytes, utf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
    if (text.indexOf('\uFFFD') >= 0 || text.indexOf('\0') >= 0) {
      throw refused(file + " has an unknown encoding", "text; save it as UTF-8");
    }
    return text.startsWith("\uFEFF") ? text.substring(1) : text;
  }

  private KvException refused(String found, String expected) {
    return KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT,
        "variable %s: %s (expected: %s)".formatted(variable, found, expected));
  }
}
