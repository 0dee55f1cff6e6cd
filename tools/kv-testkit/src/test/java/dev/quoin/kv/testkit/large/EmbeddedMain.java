package dev.quoin.kv.testkit.large;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.kv.Kv;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.storage.lmdb.LmdbEngineFactory;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.storage.rocks.RocksEngineFactory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** The {@link Child} that holds an embedded store, and runs the search as its application. */
final class EmbeddedMain implements Deployment {
  private final World world;
  private final Path data;

  /** The heap of the search and its model, which is not the store's. */
  private final long applicationBytes = Heaps.liveBytes();

  private Kv kv;

  private EmbeddedMain(World world, Path data) {
    this.world = world;
    this.data = data;
    this.kv = open();
  }

  /** Takes the seed, the directory and the plan. Searches when it receives a command. */
  public static void main(String[] arguments) throws IOException {
    BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    while (commands.readLine() != null) {
      new Thread(() -> search(arguments), "search").start();
    }
    Runtime.getRuntime().halt(1);
  }

  private static void search(String[] arguments) {
    World world = World.of(World.Subject.EMBEDDED, Long.parseLong(arguments[0]));
    Path directory = Path.of(arguments[1]);
    try (Journal journal = new Journal(directory)) {
      List<Table> tables = world.newTables();
      Search search =
          new Search(
              world,
              Plan.parse(arguments[2]),
              tables,
              new EmbeddedMain(world, directory.resolve("data")),
              journal);
      String summary = search.run();
      System.out.println(Child.REPLY + summary);
    } catch (RuntimeException | Error e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }

  private Kv open() {
    StorageEngineFactory engine =
        switch (world.engine()) {
          case "rocks" -> new RocksEngineFactory();
          case "lmdb" -> new LmdbEngineFactory();
          default -> new MmapEngineFactory();
        };
    return EmbeddedKv.open(
        engine.open(data, Platform.system(), StorageListener.NONE, Map.of()),
        EmbeddedOptions.defaults().timeout(World.TIMEOUT));
  }

  @Override
  public Kv kv() {
    return kv;
  }

  @Override
  public Kv connect() {
    throw new UnsupportedOperationException("an embedded store has no clients");
  }

  @Override
  public List<Heap> heaps() {
    return List.of(new Heap(Heaps.liveBytes() - applicationBytes, ProcessMemory.limitBytes()));
  }

  @Override
  public void restart(SplittableRandom random, Runnable meanwhile) {
    kv.close();
    kv = open();
  }

  @Override
  public void printHistograms() {
    Heaps.printHistogram();
  }
}
