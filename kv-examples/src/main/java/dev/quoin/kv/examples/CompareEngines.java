package dev.quoin.kv.examples;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.ServiceLoader;

/**
 * Compares the storage engines on your own data. Loads a file of {@code key<TAB>value} lines into
 * each engine on the class path, reads it back in a different order, and prints the throughput and
 * the size on disk. This uses one thread and a warm cache; {@code kv bench engines} is more
 * thorough.
 */
public final class CompareEngines {
  private CompareEngines() {}

  /** Runs the comparison. The arguments are the input file and a new directory for the stores. */
  public static void main(String[] arguments) throws IOException {
    run(Path.of(arguments[0]), Path.of(arguments[1]), System.out);
  }

  static void run(Path file, Path directory, PrintStream out) throws IOException {
    List<Bytes[]> records = new ArrayList<>();
    for (String line : Files.readAllLines(file, StandardCharsets.UTF_8)) {
      String[] parts = line.split("\t", 2);
      if (parts.length == 2) {
        records.add(new Bytes[] {Bytes.utf8(parts[0]), Bytes.utf8(parts[1])});
      }
    }
    Files.createDirectories(directory);
    for (StorageEngineFactory factory : ServiceLoader.load(StorageEngineFactory.class)) {
      StorageEngine engine =
          factory.open(
              directory.resolve(factory.name()),
              Platform.system(),
              StorageListener.logging(),
              Map.of());
      // With a sync for each put, the disk would be measured instead of the engine.
      try (Kv kv =
          EmbeddedKv.open(engine, EmbeddedOptions.defaults().durability(Durability.BUFFERED))) {
        Keyspace keyspace = kv.keyspace("compared");
        Collections.shuffle(records, new Random(1));
        double puts = perSecond(records, record -> keyspace.put(record[0], record[1]));
        Collections.shuffle(records, new Random(2));
        double gets = perSecond(records, record -> keyspace.get(record[0]));
        engine.compact();
        out.println(
            String.format(
                Locale.ROOT,
                "%-6s %,10.0f puts/s %,10.0f gets/s %,8.1f MiB",
                factory.name(),
                puts,
                gets,
                engine.statistics().diskBytes() / 1048576.0));
      }
    }
  }

  private interface Call {
    Object on(Bytes[] record);
  }

  private static double perSecond(List<Bytes[]> records, Call call) {
    long began = System.nanoTime();
    for (Bytes[] record : records) {
      var _ = call.on(record);
    }
    return records.size() * 1e9 / (System.nanoTime() - began);
  }
}
