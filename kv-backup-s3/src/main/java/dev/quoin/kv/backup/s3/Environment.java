package dev.quoin.kv.backup.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.FileStore;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;

/** The variables that configure a target. An empty variable counts as unset. Thread-safe. */
final class Environment {
  private static final Pattern PRINTABLE = Pattern.compile("[ -~]*");

  private final Map<String, String> variables;
  private final FileStore files;

  Environment(Map<String, String> variables, FileStore files) {
    this.variables = Map.copyOf(variables);
    this.files = files;
  }

  /** Returns a variable, or the empty string. */
  String get(String name) {
    return variables.getOrDefault(name, "").strip();
  }

  /** Returns the preferred name if that variable is set, and otherwise the fallback. */
  String choose(String preferred, String fallback) {
    return get(preferred).isEmpty() ? fallback : preferred;
  }

  /** Fails with INVALID_ARGUMENT unless there are credentials. */
  void checkCredentials() {
    read(ErrorCode.INVALID_ARGUMENT);
  }

  /**
   * Returns the current credentials. A file that is missing or empty may be in the middle of a
   * rotation, so this fails with IO_ERROR, which callers retry.
   */
  Credentials credentials() {
    // A rotation between two files would pair the old id with the new secret.
    Credentials first = read(ErrorCode.IO_ERROR);
    return first.equals(read(ErrorCode.IO_ERROR)) ? first : read(ErrorCode.IO_ERROR);
  }

  private Credentials read(ErrorCode code) {
    return new Credentials(
        required("AWS_ACCESS_KEY_ID", code),
        required("AWS_SECRET_ACCESS_KEY", code),
        optional("AWS_SESSION_TOKEN", code));
  }

  private String required(String name, ErrorCode code) {
    String value = optional(name, code);
    if (value.isEmpty()) {
      String file = get(name + "_FILE");
      throw KvException.notApplied(
          code,
          file.isEmpty()
              ? "%s is not set (expected: credentials for S3); set it or %s_FILE"
                  .formatted(name, name)
              : "%s_FILE: %s is empty (expected: the value of %s)".formatted(name, file, name));
    }
    return value;
  }

  private String optional(String name, ErrorCode code) {
    String value = get(name);
    String file = get(name + "_FILE");
    if (!file.isEmpty()) {
      if (!value.isEmpty()) {
        throw KvException.notApplied(
            code, "%s and %s_FILE are both set (expected: one of them)".formatted(name, name));
      }
      try {
        value = new String(files.readAll(Path.of(file)), UTF_8).strip();
      } catch (IOException | InvalidPathException e) {
        throw KvException.notApplied(
            code,
            "%s_FILE: cannot read %s (expected: a readable file): %s".formatted(name, file, e),
            e);
      }
    }
    // The HTTP client would refuse it too, but with the secret in its message.
    if (!PRINTABLE.matcher(value).matches()) {
      throw KvException.notApplied(
          code,
          name + " has line breaks or special characters (expected: one line of printable ASCII)");
    }
    return value;
  }
}
