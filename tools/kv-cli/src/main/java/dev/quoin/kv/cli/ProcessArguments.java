package dev.quoin.kv.cli;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cli.command.LosslessText;
import dev.quoin.kv.cli.command.UsageException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.TypeConversionException;

/**
 * Recovers the original bytes of the command-line arguments. The JVM decodes arguments in the
 * locale's encoding and replaces undecodable bytes with U+FFFD (under {@code LC_ALL=C}, every
 * non-ASCII byte), which could turn two different keys into the same key. This class reads such
 * arguments again from {@code /proc}, and rejects names and paths that are not valid text.
 */
final class ProcessArguments {
  private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");
  private static final char REPLACEMENT = '\uFFFD';
  private static final String REMEDY = "run the command with LC_ALL=C.UTF-8";

  private ProcessArguments() {}

  /** Returns the arguments as {@link LosslessText}, or fails if their bytes cannot be recovered. */
  static String[] ofProcess(String[] decoded) {
    if (String.join("", decoded).indexOf(REPLACEMENT) < 0) {
      return decoded;
    }
    byte[] commandLine;
    try {
      commandLine = Files.readAllBytes(COMMAND_LINE);
    } catch (IOException e) {
      // The file exists only on Linux.
      commandLine = new byte[0];
    }
    return restored(decoded, commandLine, encoding());
  }

  /**
   * Recovers undecodable arguments from the raw command line, which is a sequence of NUL-terminated
   * strings that ends with the arguments.
   */
  static String[] restored(String[] decoded, byte[] commandLine, Charset encoding) {
    List<byte[]> raw = new ArrayList<>();
    int start = 0;
    for (int i = 0; i < commandLine.length; i++) {
      if (commandLine[i] == 0) {
        raw.add(Arrays.copyOfRange(commandLine, start, i));
        start = i + 1;
      }
    }
    int before = raw.size() - decoded.length;
    String[] words = decoded.clone();
    for (int i = 0; i < words.length; i++) {
      if (words[i].indexOf(REPLACEMENT) < 0) {
        continue;
      }
      if (before < 0 || !new String(raw.get(before + i), encoding).equals(words[i])) {
        throw new UsageException(
            "argument %s is not valid in the locale's encoding (%s); %s"
                .formatted(i + 1, encoding, REMEDY));
      }
      words[i] = LosslessText.of(raw.get(before + i));
    }
    return words;
  }

  /** Registers converters that pass keys and values as bytes and reject invalid names and paths. */
  static void register(CommandLine line) {
    line.registerConverter(Bytes.class, LosslessText::bytes);
    line.registerConverter(String.class, ProcessArguments::text);
    line.registerConverter(Path.class, ProcessArguments::path);
  }

  private static String text(String word) {
    if (!LosslessText.isText(word)) {
      throw new TypeConversionException(
          "%s is not valid UTF-8".formatted(LosslessText.bytes(word)));
    }
    return word;
  }

  private static Path path(String word) {
    Path path;
    try {
      path = Path.of(word);
    } catch (InvalidPathException e) {
      if (LosslessText.isText(word) && e.getIndex() >= 0) {
        throw new TypeConversionException(word + " is not a valid file name: " + e.getReason());
      }
      throw new TypeConversionException(
          "%s is not a valid file name in the locale's encoding (%s); %s"
              .formatted(LosslessText.bytes(word), encoding(), REMEDY));
    }
    // Relative paths would resolve wrongly if the JVM cannot decode the working directory's name.
    if (!path.isAbsolute()
        && !word.equals("-")
        && System.getProperty("user.dir").indexOf(REPLACEMENT) >= 0) {
      throw new TypeConversionException(
          "cannot resolve %s because the name of the working directory is not valid in the locale's encoding (%s); %s"
              .formatted(word, encoding(), REMEDY));
    }
    return path;
  }

  private static Charset encoding() {
    return Charset.forName(System.getProperty("sun.jnu.encoding"));
  }
}
