package dev.quoin.kv.dist;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The archives as a user unpacks them, and processes that run them. */
final class Distribution {
  static final String VERSION = System.getProperty("quoin.dist.version", "");
  static final Path ARCHIVES = Path.of(System.getProperty("quoin.dist.archives", "target"));

  private final Path home;
  private final Path cache;

  /** What a process answered. */
  record Answer(int code, String out, String err) {}

  private Distribution(Path home, Path cache) {
    this.home = home;
    this.cache = cache;
  }

  /** Unpacks it below a directory. It keeps no classes, which would go on when a test has ended. */
  static Distribution unpack(Path directory) throws Exception {
    Distribution unpacked =
        new Distribution(directory.resolve("quoin-" + VERSION), Path.of("/dev/null"));
    unpacked.add("quoin-" + VERSION);
    return unpacked;
  }

  /** Unpacks an archive over it. */
  void add(String archive) throws Exception {
    Path file = ARCHIVES.resolve(archive + ".tar.gz");
    Process tar =
        new ProcessBuilder("tar", "-xzf", file.toString(), "-C", home.getParent().toString())
            .inheritIO()
            .start();
    if (tar.waitFor() != 0) {
      throw new IOException(file + " cannot be unpacked");
    }
  }

  Path home() {
    return home;
  }

  /** Returns the same, that keeps classes in a directory. */
  Distribution keeping(Path classes) {
    return new Distribution(home, classes);
  }

  /** Runs {@code bin/kv} to its end. */
  Answer run(Object... words) throws Exception {
    return typing("", words);
  }

  /** Runs it with something on its standard input. */
  Answer typing(String input, Object... words) throws Exception {
    return run(home.resolve("bin/kv"), input, words);
  }

  /** Runs it by another name. */
  Answer run(Path program, String input, Object... words) throws Exception {
    Path in = Files.writeString(Files.createTempFile(home.getParent(), "in", ""), input);
    Path out = Files.createTempFile(home.getParent(), "out", "");
    Path err = Files.createTempFile(home.getParent(), "err", "");
    ProcessBuilder builder = builder(program, words);
    Process process =
        builder
            .redirectInput(in.toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile())
            .start();
    try {
      if (!process.waitFor(60, TimeUnit.SECONDS)) {
        throw new AssertionError(builder.command() + " still runs");
      }
    } finally {
      process.destroyForcibly();
    }
    return new Answer(process.exitValue(), Files.readString(out), Files.readString(err));
  }

  /** Returns what starts it, with the Java that runs the tests and nothing else of this process. */
  ProcessBuilder builder(Path program, Object... words) {
    List<String> command = new ArrayList<>(List.of(program.toString()));
    for (Object word : words) {
      command.add(word.toString());
    }
    ProcessBuilder builder = new ProcessBuilder(command).directory(home.getParent().toFile());
    builder
        .environment()
        .keySet()
        .removeIf(name -> name.startsWith("KV_") || name.contains("JAVA"));
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("KV_CACHE", cache.toString());
    return builder;
  }

  static String text(Process process) throws IOException {
    return new String(process.getInputStream().readAllBytes(), UTF_8);
  }
}
