package dev.quoin.kv.simulation.search;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Watch;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.StoreService;
import dev.quoin.kv.core.session.SessionListener;
import dev.quoin.kv.core.session.SessionOptions;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ForwardingStorageEngine;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.storage.lmdb.LmdbEngineFactory;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.storage.rocks.RocksEngineFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * The child process of {@link PowerLossSearchTest}. Its threads share a few counters that only
 * grow, in a store with the default options, and print each value that a call has revealed.
 */
final class PowerLossProgram {
  static final String KEYSPACE = "counters";
  private static final int THREADS = 8;
  private static final long SYNC_NANOS = 3_000_000;

  /** The kind of call that has given an answer. */
  enum Source {
    INCREMENT,
    TRANSACTION,
    ONE_READ,
    SEVERAL_READS,
    SCAN,
    CLAIM,
    FAILED_CONDITION,
    PIPELINE,
    WATCH
  }

  private final Kv kv;
  private final Keyspace keyspace;
  private final StoreService service;

  /** The key that threads race to create, until one of them has its answer. */
  private final AtomicLong claim = new AtomicLong();

  private PowerLossProgram(EmbeddedKv kv) {
    this.kv = kv;
    this.keyspace = kv.keyspace(KEYSPACE);
    this.service = StoreService.open(kv, SessionOptions.defaults(), SessionListener.NONE);
  }

  /** Takes the engine, the directory, a seed, and whether to answer before the sync. */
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
    StorageEngine engine =
        factory.open(Path.of(arguments[1]), Platform.system(), StorageListener.NONE, Map.of());
    new PowerLossProgram(EmbeddedKv.open(onSlowDisk(engine, Boolean.parseBoolean(arguments[3]))))
        .start(new SplittableRandom(Long.parseLong(arguments[2])));
    // The test kills the process long before, unless it has itself been killed.
    TimeUnit.MINUTES.sleep(1);
    Runtime.getRuntime().halt(2);
  }

  /** Delays each sync, so that a kill usually finds writes that wait for one. */
  private static StorageEngine onSlowDisk(StorageEngine engine, boolean answersEarly) {
    return new ForwardingStorageEngine(engine) {
      // LMDB is asked to sync with each write, instead of by a call of its own.
      private Durability kept(Durability asked) {
        return answersEarly ? Durability.BUFFERED : asked;
      }

      @Override
      public void write(WriteBatch batch, Durability durability) {
        super.write(batch, kept(durability));
      }

      @Override
      public void put(Table table, Bytes key, Bytes head, Bytes body, Durability durability) {
        super.put(table, key, head, body, kept(durability));
      }

      @Override
      public void sync() {
        Runnable sync =
            () -> {
              LockSupport.parkNanos(SYNC_NANOS);
              engine.sync();
            };
        if (answersEarly) {
          Platform.system().scheduler().execute(sync);
        } else {
          sync.run();
        }
      }
    };
  }

  private void start(SplittableRandom seeds) {
    keyspace.increment(utf8("n0"), 1);
    Watch watch = keyspace.watch(KeyRange.all());
    new Thread(() ->
        watch.forEach(change -> report(Source.WATCH, change.key(), change.value().orElseThrow())))
        .start();
    for (int i = 0; i < THREADS; i++) {
      SplittableRandom random = seeds.split();
      new Thread(
              () -> {
                while (true) {
                  call(random);
                }
              })
          .start();
    }
  }

  private void call(SplittableRandom random) {
    Bytes key = utf8("n" + random.nextInt(3));
    switch (random.nextInt(8)) {
      case 0 -> report(Source.INCREMENT, key, keyspace.increment(key, 1));
      case 1 ->
          report(
              Source.TRANSACTION,
              key,
              kv.<Long>transact(tx -> {
                long next =
                    tx.get(KEYSPACE, key)
                            .map(entry -> Codec.int64().decode(entry.value()))
                            .orElse(0L)
                        + 1;
                tx.put(KEYSPACE, key, Codec.int64().encode(next));
                return next;
              }));
      case 2 ->
          kv.transact(tx -> tx.get(KEYSPACE, key))
              .ifPresent(entry -> report(Source.ONE_READ, entry));
      case 3 ->
          kv.transact(tx -> tx.getAll(KEYSPACE, List.of(key, utf8("absent"))))
              .values()
              .forEach(entry -> report(Source.SEVERAL_READS, entry));
      case 4 ->
          kv.transact(tx -> tx.scan(KEYSPACE, Scan.prefix(key)))
              .entries()
              .forEach(entry -> report(Source.SCAN, entry));
      case 5 -> incrementInPipeline(key);
      default -> claim();
    }
  }

  private void incrementInPipeline(Bytes key) {
    Request increment = new Request.Update(KEYSPACE, key, new Edit.Increment(1));
    RequestContext context =
        RequestContext.until(Platform.system().clock().nanos() + Duration.ofMinutes(1).toNanos());
    Response.Many done =
        (Response.Many) service.execute(context, new Request.Many(List.of(increment, increment)));
    done.responses()
        .forEach(part -> report(Source.PIPELINE, key, ((Response.Updated) part).number()));
  }

  private void claim() {
    long number = claim.get();
    Bytes key = utf8("claim" + number);
    boolean isFirst = keyspace.putIfAbsent(key, utf8("1")).isPresent();
    report(isFirst ? Source.CLAIM : Source.FAILED_CONDITION, key, 1);
    claim.compareAndSet(number, number + 1);
  }

  private static void report(Source source, Entry entry) {
    report(source, entry.key(), entry.value());
  }

  private static void report(Source source, Bytes key, Bytes value) {
    report(source, key, Codec.int64().decode(value));
  }

  /** The last word shows that the line is complete. */
  private static void report(Source source, Bytes key, long value) {
    System.out.println(source + " " + key.toUtf8() + " " + value + " .");
  }
}
