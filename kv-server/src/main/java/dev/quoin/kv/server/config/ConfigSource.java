package dev.quoin.kv.server.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigParseOptions;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/** Parses a file, a pipe or a text with all of its {@link Includes}, or throws INVALID_ARGUMENT. */
final class ConfigSource {
  private static final int MAX_INCLUDE_DEPTH = 50;

  private ConfigSource() {}

  static Config parse(String text, String origin) {
    try {
      return ConfigFactory.parseString(
          text,
          ConfigParseOptions.defaults()
              .setOriginDescription(origin)
              .setIncluder(Includes.ofText()));
    } catch (ConfigException e) {
      throw malformed(e, text);
    }
  }

  /** Parses a file that {@code depth} nested includes have led to. */
  static Config parse(Path file, int depth) {
    if (depth > MAX_INCLUDE_DEPTH) {
      throw Settings.error(
          "includes are nested more than %s deep at %s; check whether it includes itself"
              .formatted(MAX_INCLUDE_DEPTH, file));
    }
    byte[] content = read(file);
    checkEncoding(file, new String(content, ISO_8859_1));
    String text = new String(content, UTF_8);
    List<Path> paths = pathsOf(file);
    ConfigParseOptions options =
        ConfigParseOptions.defaults()
            .setAllowMissing(false)
            .setIncluder(Includes.ofFile(paths, depth));
    try {
      // Only parseFile records the file of each value, but it would find a pipe empty by now.
      return Files.isRegularFile(file) && !paths.isEmpty()
          ? ConfigFactory.parseFile(file.toFile(), options)
          : ConfigFactory.parseString(
              text,
              options.setSyntaxFromFilename(file.toString()).setOriginDescription(file.toString()));
    } catch (ConfigException.IO e) {
      throw unreadable(file, String.valueOf(e.getMessage()), e);
    } catch (ConfigException e) {
      throw malformed(e, text);
    }
  }

  /** Returns the path as given and with its links resolved, or neither if it is in no directory. */
  private static List<Path> pathsOf(Path file) {
    try {
      Path real = file.toRealPath();
      return real.startsWith("/dev/fd") ? List.of() : List.of(file, real);
    } catch (IOException e) {
      // On Linux, an anonymous pipe is a link to nothing. Some Windows drives resolve no path.
      return Files.isSymbolicLink(file) ? List.of() : List.of(file);
    }
  }

  private static byte[] read(Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (NoSuchFileException e) {
      throw unreadable(
          file,
          Files.isSymbolicLink(file) ? "it is a link to a missing file" : "it does not exist",
          e);
    } catch (AccessDeniedException e) {
      throw unreadable(file, "permission denied; let the node's user read it and its directory", e);
    } catch (IOException e) {
      throw unreadable(file, String.valueOf(e.getMessage()), e);
    }
  }

  /** Rejects UTF-16 and CR line endings, which the parser reads as garbage or as one comment. */
  private static void checkEncoding(Path file, String text) {
    boolean utf16 = text.startsWith("\u00fe\u00ff") || text.startsWith("\u00ff\u00fe");
    if (utf16 || (text.indexOf('\r') >= 0 && text.indexOf('\n') < 0)) {
      throw Settings.error(
          "the configuration file %s uses %s; save it as UTF-8 with LF line endings"
              .formatted(file, utf16 ? "UTF-16" : "CR line endings"));
    }
  }

  private static KvException unreadable(Path file, String reason, Exception cause) {
    return KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT,
        "the configuration file " + file + " cannot be read: " + reason,
        cause);
  }

  /** Hides the parser's message if it might quote a secret from this or the previous line. */
  private static KvException malformed(ConfigException failure, String text) {
    ConfigOrigin origin = failure.origin();
    if (origin != null
        && text.lines()
            .skip(Math.max(0, origin.lineNumber() - 2))
            .limit(2)
            .anyMatch(Secrets::occurIn)) {
      return Settings.error(
          "the configuration is malformed: "
              + Settings.place(origin)
              + ": syntax error near a secret; put the secret in double quotes");
    }
    return malformed(failure);
  }

  static KvException malformed(ConfigException failure) {
    return KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT,
        "the configuration is malformed: " + failure.getMessage(),
        failure);
  }
}
