package dev.quoin.kv.dist;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** An unpacked distribution archive, and the processes that run it. */
final class Distribution {
  static final String VERSION = System.getProperty("quoin.dist.version", "");
  static final Path ARCHIVES = Path.of(System.getProperty("quoin.dist.archives", "target"));

  private final Path home;
  private final Path cache;

  /** The exit code and output of a process. */
  record Answer(int code, String out, String err) {}

  private Distribution(Path home, Path cache) {
    this.home = home;
    this.cache = cache;
  }

  /**
   * Unpacks the archive into a directory. Class data sharing is off, because its archive is written
   * by a background process that could outlive the test.
   */
  static Distribution unpack(Path directory) throws Exception {
    return unpack(directory, "quoin-" + VERSION);
  }

  /** Unpacks only the named archive. */
  static Distribution unpack(Path directory, String archive) throws Exception {
    Distribution unpacked =
        new Distribution(directory.resolve("quoin-" + VERSION), Path.of("/dev/null"));
    unpacked.add(archive);
    return unpacked;
  }

  /** Unpacks an archive over the distribution. */
  void add(String archive) throws Exception {
    Path file = ARCHIVES.resolve(archive + ".tar.gz");
    Process tar =
        new ProcessBuilder("tar", "-xzf", file.toString(), "-C", home.getParent().toString())
            .redirectErrorStream(true)
            .start();
    String output = text(tar);
    if (tar.waitFor() != 0) {
      throw new IOException(file + " cannot be unpacked: " + output);
    }
  }

  Path home() {
    return home;
  }

  /** Returns this distribution with its class data archive in the given directory. */
  Distribution withClassCache(Path classes) {
    return new Distribution(home, classes);
  }

  /** Runs {@code bin/kv} and waits for it to exit. */
  Answer run(Object... words) throws Exception {
    return runWithInput("", words);
  }

  /** Runs {@code bin/kv} with the given standard input. */
  Answer runWithInput(String input, Object... words) throws Exception {
    return run(home.resolve("bin/kv"), input, words);
  }

  /** Runs any program with the given standard input. */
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
        throw new AssertionError(builder.command() + " did not exit within 60 s");
      }
    } finally {
      process.destroyForcibly();
    }
    return new Answer(process.exitValue(), Files.readString(out), Files.readString(err));
  }

  /** Returns a builder that uses this JVM's Java and none of its Quoin or Java variables. */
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
