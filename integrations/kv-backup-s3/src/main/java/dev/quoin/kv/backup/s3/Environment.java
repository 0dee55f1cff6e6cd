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

/** The environment variables that configure a target. An empty one counts as unset. Thread-safe. */
final class Environment implements CredentialSource {
  private static final Pattern PRINTABLE = Pattern.compile("[ -~]*");

  private final Map<String, String> variables;
  private final FileStore files;

  Environment(Map<String, String> variables, FileStore files) {
    this.variables = Map.copyOf(variables);
    this.files = files;
  }

  /** Returns a variable's trimmed value, or the empty string if it is unset. */
  String get(String name) {
    return variables.getOrDefault(name, "").strip();
  }

  String choose(String preferred, String fallback) {
    return get(preferred).isEmpty() ? fallback : preferred;
  }

  /** Throws INVALID_ARGUMENT if the credentials are missing or malformed. */
  void checkCredentials() {
    read(ErrorCode.INVALID_ARGUMENT);
  }

  /**
   * Returns the current credentials. A missing or empty credentials file may be in the middle of a
   * rotation, so failures have the code IO_ERROR, which callers retry.
   */
  @Override
  public Credentials credentials() {
    // Read twice, because a rotation between two files would pair the old ID with the new secret.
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
              ? "%s is not set, but S3 needs credentials; set it or %s_FILE, or set KV_S3_CREDENTIALS=sdk to use a role"
                  .formatted(name, name)
              : "%s_FILE: %s is empty; it must contain the value of %s"
                  .formatted(name, file, name));
    }
    return value;
  }

  private String optional(String name, ErrorCode code) {
    String value = get(name);
    String file = get(name + "_FILE");
    if (!file.isEmpty()) {
      if (!value.isEmpty()) {
        throw KvException.notApplied(
            code, "%s and %s_FILE are both set; set only one of them".formatted(name, name));
      }
      try {
        value = new String(files.readAll(Path.of(file)), UTF_8).strip();
      } catch (IOException | InvalidPathException e) {
        throw KvException.notApplied(
            code, "%s_FILE: cannot read %s: %s".formatted(name, file, e), e);
      }
    }
    // The HTTP client would reject the value too, but would include the secret in its message.
    if (!PRINTABLE.matcher(value).matches()) {
      throw KvException.notApplied(
          code,
          name
              + " contains line breaks or special characters; it must be one line of printable"
              + " ASCII");
    }
    return value;
  }
}
