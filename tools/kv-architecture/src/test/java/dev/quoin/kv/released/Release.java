package dev.quoin.kv.released;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.tck.internal.ReleaseJars;
import java.io.BufferedInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveStructSparse;
import org.tukaani.xz.XZInputStream;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** An earlier build: its jars, the stores that it wrote, and their {@code kv dump} output. */
public enum Release {
  FIRST("3dce908", 1),
  SECOND("6e9beaff", 5),
  THIRD("a6c9b045", 10),
  FOURTH("f9ee20d7", 11),
  FIFTH("63bbb00e", 13),
  SIXTH("74a8bc88", 16),
  SEVENTH("1917e7f0", 18),
  EIGHTH("70fc8dc2", 18),
  NINTH("9d5fe259", 19),
  TENTH("ed063c60", 20),
  ELEVENTH("03319ae3", 20),
  TWELFTH("22d3d335", 21),
  THIRTEENTH("85f17b771", 21),
  FOURTEENTH("f442bc0ef", 23),
  FIFTEENTH("9efbc1284", 24);

  public static final Release LATEST = values()[values().length - 1];

  private static final List<String> FLAGS =
      List.of("-Xmx600m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

  final int featureLevel;
  private final String commit;

  Release(String commit, int featureLevel) {
    this.featureLevel = featureLevel;
    this.commit = commit;
  }

  public String commit() {
    return commit;
  }

  /** Unpacks the files whose names begin with {@code name}. */
  void unpack(String name, Path into) throws IOException {
    Path stores = Path.of("src/test/resources/released", commit, "stores.tar.xz");
    try (InputStream file = new BufferedInputStream(Files.newInputStream(stores));
        TarArchiveInputStream tar = new TarArchiveInputStream(new XZInputStream(file))) {
      for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
        Path relative = Path.of(entry.getName()).normalize();
        if (relative.toString().startsWith(name) && entry.isFile()) {
          Path target = into.resolve(relative);
          Files.createDirectories(target.getParent());
          extract(tar, entry, target);
        } else if (entry.isSparse()) {
          tar.skipNBytes(entry.getRealSize());
        }
      }
    }
  }

  /** Skips the holes of a sparse file, which the stream would otherwise produce byte by byte. */
  private static void extract(TarArchiveInputStream tar, TarArchiveEntry entry, Path target)
      throws IOException {
    if (!entry.isSparse()) {
      Files.copy(tar, target);
      return;
    }
    try (RandomAccessFile file = new RandomAccessFile(target.toFile(), "rw")) {
      file.setLength(entry.getRealSize());
      for (TarArchiveStructSparse part : entry.getOrderedSparseHeaders()) {
        tar.skipNBytes(part.getOffset() - file.getFilePointer());
        file.seek(part.getOffset());
        file.write(tar.readNBytes(Math.toIntExact(part.getNumbytes())));
      }
      tar.skipNBytes(entry.getRealSize() - file.getFilePointer());
    }
  }

  /**
   * Unpacks the cluster of {@link #SECOND} or later, assigns free ports, and returns the config
   * files.
   */
  public List<Path> unpackCluster(Path into) throws IOException {
    unpack("", into);
    int port = FreePorts.next(24);
    List<Path> configs = new ArrayList<>();
    for (int node = 1; node <= 3; node++) {
      Path config = into.resolve("cluster/node-" + node + ".conf");
      String text = Files.readString(config).replace("cluster/n", into + "/cluster/n");
      configs.add(
          Files.writeString(
              config,
              Pattern.compile(":2\\d\\d(\\d\\d)")
                  .matcher(text)
                  .replaceAll(found -> ":" + (port + Integer.parseInt(found.group(1))))));
    }
    return configs;
  }

  /** Parses the output of {@code kv dump -w json} into a map. */
  static Map<Bytes, Bytes> dump(Path file) throws IOException {
    Map<Bytes, Bytes> entries = new TreeMap<>();
    for (String line : Files.readAllLines(file)) {
      Bytes key = Bytes.EMPTY;
      Bytes value = Bytes.EMPTY;
      try (JsonParser json = new JsonFactory().createParser(ObjectReadContext.empty(), line)) {
        json.nextToken();
        while (json.nextToken() == JsonToken.PROPERTY_NAME) {
          String name = json.currentName();
          String text = json.nextStringValue();
          Bytes bytes =
              name.endsWith("Base64")
                  ? Bytes.copyOf(Base64.getDecoder().decode(text))
                  : Bytes.utf8(text);
          if (name.startsWith("key")) {
            key = bytes;
          } else if (name.startsWith("value")) {
            value = bytes;
          }
        }
      }
      entries.put(key, value);
    }
    return entries;
  }

  static Map<Bytes, Bytes> contents(Keyspace keyspace) {
    Map<Bytes, Bytes> entries = new TreeMap<>();
    new ScanIterator(keyspace, Scan.all())
        .forEachRemaining(entry -> entries.put(entry.key(), entry.value()));
    return entries;
  }

  /**
   * Starts a main class of these tests on the jars of this release, which are built from the Git
   * history. Everyday tests may not call it.
   *
   * @param output the file that receives its stdout and stderr
   */
  Process run(Class<?> program, Path output, String... arguments) throws IOException {
    return runWith(FLAGS, program, output, arguments);
  }

  /** Like {@link #run(Class, Path, String...)}, with other flags for the JVM. */
  Process runWith(List<String> flags, Class<?> program, Path output, String... arguments)
      throws IOException {
    List<String> path = new ArrayList<>();
    try (Stream<Path> jars = Files.list(ReleaseJars.of(commit))) {
      jars.forEach(jar -> path.add(jar.toString()));
    }
    Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(part -> part.contains("test-classes") || isLibrary(part))
        .forEach(path::add);
    return start(flags, path, program, output, arguments);
  }

  /** Starts a main class on a class path. */
  static Process run(List<String> path, Class<?> program, Path output, String... arguments)
      throws IOException {
    return start(FLAGS, path, program, output, arguments);
  }

  private static Process start(
      List<String> flags, List<String> path, Class<?> program, Path output, String... arguments)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(flags);
    command.addAll(List.of("-cp", String.join(File.pathSeparator, path), program.getName()));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(output.toFile())
        .start();
  }

  /** Returns whether a class path entry is a third-party jar that the releases share. */
  private static boolean isLibrary(String part) {
    String name = Path.of(part).getFileName().toString();
    return name.endsWith(".jar") && !name.startsWith("kv-") && !name.startsWith("microraft-");
  }
}
