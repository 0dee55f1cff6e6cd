package dev.quoin.kv.idle;

import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.storage.lmdb.LmdbEngineFactory;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.storage.rocks.RocksEngineFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * The child process of {@link IdleCallsPowerLossTest}. It makes changes in a random order, follows
 * each with a call that has nothing to do, and prints the calls that return. At a random point, the
 * disk stops responding.
 */
final class IdleCallsProgram {
  static final String END = "end";
  private static final int ITEMS_PER_CALL = 3;

  private record Item(IdleCall idle, String id, Layers layers) {}

  private IdleCallsProgram() {}

  /** Takes the engine, the directory, a seed, and whether to wrap the keyspaces. */
  public static void main(String[] arguments) throws InterruptedException {
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
      System.getLogger("program").log(System.Logger.Level.ERROR, "a call has failed", failure);
      Runtime.getRuntime().halt(1);
    });
    StorageEngineFactory factory =
        switch (arguments[0]) {
          case "rocks" -> new RocksEngineFactory();
          case "lmdb" -> new LmdbEngineFactory();
          default -> new MmapEngineFactory();
        };
    // A background sync would bypass the stall, and make an early answer true.
    Map<String, String> settings = Map.of("sync-interval-millis", "0");
    StallingEngine engine =
        new StallingEngine(
            factory.open(Path.of(arguments[1]), Platform.system(), StorageListener.NONE, settings));
    Random random = new Random(Long.parseLong(arguments[2]));
    Layers layers =
        new Layers(
            EmbeddedKv.open(engine), random.nextBoolean(), Boolean.parseBoolean(arguments[3]));

    List<Item> items = new ArrayList<>();
    for (IdleCall idle : IdleCall.values()) {
      for (int i = 0; i < ITEMS_PER_CALL; i++) {
        items.add(new Item(idle, idle.name() + "_" + i, layers));
      }
    }
    Collections.shuffle(items, random);
    items.forEach(item -> item.idle.change.prepare.accept(layers, item.id));
    int durable = random.nextInt(1, items.size() / 2);
    for (Item item : items.subList(0, durable)) {
      item.idle.change.make.accept(layers, item.id);
      call(item);
    }
    engine.stall();
    List<Item> rest = items.subList(durable, items.size());
    rest.forEach(
        item -> Thread.ofPlatform().start(() -> item.idle.change.make.accept(layers, item.id)));
    // A change that is stuck behind another never becomes visible, so there is no state to wait
    // for.
    TimeUnit.MILLISECONDS.sleep(200);
    rest.forEach(item -> Thread.ofPlatform().start(() -> call(item)));
    TimeUnit.MILLISECONDS.sleep(300);
    System.out.println(END);
    // The test kills the process long before, unless it has itself been killed.
    TimeUnit.MINUTES.sleep(1);
    Runtime.getRuntime().halt(2);
  }

  /** The last word shows that the line is complete. */
  private static void call(Item item) {
    // These answer alike without the change, so they reveal it only if it was visible.
    boolean isAmbiguous =
        item.idle == IdleCall.PERSIST
            || item.idle == IdleCall.QUEUE_RETRY
            || item.idle == IdleCall.MAP_REPLACE_VALUE
            || item.idle == IdleCall.CACHE_REMOVE_VALUE;
    if (isAmbiguous && !item.idle.change.isMade.test(item.layers, item.id)) {
      return;
    }
    if (item.idle.call.test(item.layers, item.id)) {
      System.out.println(item.idle + " " + item.id + " .");
    }
  }
}
