package dev.quoin.kv.tck.transport;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Generates random requests and contexts with edge-case field values. */
final class RandomRecords {
  private static final List<String> TEXTS =
      List.of(
          "",
          "default",
          "a b",
          "Zoë",
          "ключ",
          "鍵と値",
          "🗝️🔑",
          "\u0000",
          "line\nline\r\n\ttab",
          "\"quoted\" \\ {\"Set\":1}",
          "x".repeat(300),
          "é".repeat(5_000));

  private static final long[] LONGS = {
    0, 1, 127, 128, 255, 256, 16_383, 16_384, 1L << 31, 1L << 32, 1L << 56, Long.MAX_VALUE
  };

  private static final List<Consistency> LEVELS = List.of(Consistency.values());
  private static final List<Request.NodeChange> CHANGES = List.of(Request.NodeChange.values());

  private static final List<PoolMode> MODES = List.of(PoolMode.values());

  private static final List<Acknowledgement> ACKNOWLEDGEMENTS = List.of(Acknowledgement.values());

  private static final List<Edit.When> WHEN = List.of(Edit.When.values());

  private final SplittableRandom random;

  RandomRecords(long seed) {
    this.random = new SplittableRandom(seed);
  }

  SplittableRandom random() {
    return random;
  }

  /** Returns random requests of all the types that the kit covers. */
  List<Request> requests() {
    return List.of(
        new Request.Ping(),
        new Request.Describe(random.nextBoolean()),
        new Request.ListKeyspaces(),
        new Request.OpenSession(anyLong() | 1),
        get(),
        new Request.GetAll(text(), list(this::bytes), readOptions()),
        put(),
        update(),
        new Request.GetExpiry(text(), bytes(), readOptions()),
        delete(),
        new Request.DeleteRange(text(), range()),
        new Request.Batch(text(), batch()),
        new Request.Scan(
            text(), scan(), 1 + random.nextInt(Integer.MAX_VALUE), random.nextBoolean()),
        new Request.Scan(text(), scan(), Request.Scan.ALL_PAGES),
        new Request.Scan(text(), scan(), 1, true, true),
        new Request.Count(text(), range(), random.nextBoolean()),
        new Request.Many(list(this::part)),
        transact(),
        new Request.Watch(
            text(),
            range(),
            bytes(),
            random.nextBoolean(),
            random.nextInt(Integer.MAX_VALUE),
            random.nextBoolean()),
        new Request.GetShardMap(positive()),
        new Request.ListReplicas(),
        new Request.CreateKeyspace(text(), text(), rule()),
        new Request.CreatePool(text(), one(MODES), random.nextInt(5_000), text()),
        new Request.DropKeyspace(text(), random.nextInt(3)),
        new Request.GetKeyspace(text()),
        new Request.RaiseLimits(text(), random.nextInt(5_000), random.nextInt(1 << 24)),
        new Request.ChangeNode(text(), one(CHANGES), random.nextBoolean()),
        new Request.FinishUpgrade());
  }

  /** Returns a context with this deadline. The session fields are set only if it has a session. */
  RequestContext context(long deadlineNanos) {
    boolean session = random.nextBoolean();
    return new RequestContext(
        deadlineNanos,
        session ? anyLong() | 1 : RequestContext.NO_SESSION,
        session ? positive() : 0,
        session ? positive() : 0,
        maybe(this::text),
        maybe(() -> "00-%016x%016x-%016x-01".formatted(anyLong(), anyLong(), anyLong())),
        maybe(this::bytes),
        positive(),
        random.nextInt(RequestContext.MAX_HOPS + 1),
        RequestContext.NO_STAMP,
        false);
  }

  /** Returns a route rule of a random type. */
  RouteRule rule() {
    return switch (random.nextInt(5)) {
      case 3 -> RouteRule.tuple();
      case 0 -> RouteRule.whole();
      case 1 -> RouteRule.tag();
      case 2 -> RouteRule.single();
      default -> RouteRule.prefix(1 + random.nextInt(RouteRule.Prefix.MAX_BYTES));
    };
  }

  private Request part() {
    return switch (random.nextInt(4)) {
      case 0 -> get();
      case 1 -> put();
      case 2 -> update();
      default -> delete();
    };
  }

  private Request transact() {
    List<Check> checks = Stream.concat(Stream.of(check()), list(this::check).stream()).toList();
    return new Request.Transact(
        checks, list(this::unconditionalPart), list(this::unconditionalPart));
  }

  private Check check() {
    return switch (random.nextInt(3)) {
      case 0 -> new Check.Unchanged(text(), bytes(), maybe(this::version));
      case 1 -> new Check.CounterBetween(text(), bytes(), anyLong(), anyLong());
      default -> new Check.RangeUnchanged(text(), range(), positive(), anyLong());
    };
  }

  /** Returns a request that only some transports carry. */
  Request writeAll() {
    String keyspace = text();
    return new Request.WriteAll(
        keyspace,
        list(() ->
            random.nextBoolean()
                ? new Request.Put(keyspace, bytes(), bytes(), PutOptions.ALWAYS)
                : new Request.Delete(keyspace, bytes(), DeleteOptions.ALWAYS)));
  }

  private Edit lease() {
    return new Edit.Lease(
        one(List.of(Edit.Lease.Action.values())),
        Math.max(1, positive()),
        random.nextLong(1L << 40));
  }

  private Request unconditionalPart() {
    return switch (random.nextInt(5)) {
      case 0 -> get();
      case 1 -> new Request.Put(text(), bytes(), bytes(), PutOptions.ALWAYS.expires(expiry()));
      case 2 -> update();
      case 3 -> new Request.Update(text(), bytes(), lease());
      default -> new Request.Delete(text(), bytes(), DeleteOptions.ALWAYS);
    };
  }

  private Request get() {
    return new Request.Get(text(), bytes(), readOptions());
  }

  private Request put() {
    PutOptions options =
        switch (random.nextInt(3)) {
          case 0 -> PutOptions.ALWAYS;
          case 1 -> PutOptions.ifAbsent();
          default -> PutOptions.ifVersion(version());
        };
    options = random.nextBoolean() ? options : options.acknowledged(one(ACKNOWLEDGEMENTS));
    return new Request.Put(text(), bytes(), bytes(), options.expires(expiry()));
  }

  /** Returns an expiry in whole milliseconds, the resolution that transports preserve. */
  private Expiry expiry() {
    return switch (random.nextInt(4)) {
      case 0 -> Expiry.NEVER;
      case 1 -> Expiry.KEPT;
      case 2 -> Expiry.after(Duration.ofMillis(Math.max(1, positive())));
      default -> Expiry.at(Instant.ofEpochMilli(anyLong()));
    };
  }

  private Request update() {
    Edit edit =
        switch (random.nextInt(3)) {
          case 0 -> new Edit.Increment(random.nextBoolean() ? anyLong() : positive());
          case 1 -> new Edit.Append(bytes());
          default -> new Edit.Expire(expiry(), one(WHEN));
        };
    return new Request.Update(text(), bytes(), edit);
  }

  private Request delete() {
    return new Request.Delete(
        text(),
        bytes(),
        switch (random.nextInt(3)) {
          case 0 -> DeleteOptions.ALWAYS;
          case 1 -> DeleteOptions.ALWAYS.acknowledged(one(ACKNOWLEDGEMENTS));
          default -> DeleteOptions.ifVersion(version());
        });
  }

  private Batch batch() {
    Batch.Builder builder = Batch.builder();
    for (int left = random.nextInt(5); left > 0; left--) {
      if (random.nextBoolean()) {
        builder.put(bytes(), bytes());
      } else {
        builder.delete(bytes());
      }
    }
    return builder.build();
  }

  private Scan scan() {
    Scan scan =
        Scan.range(range())
            .with(readOptions())
            .limit(positive())
            .pageBytes(1 + random.nextInt(Integer.MAX_VALUE - 1));
    scan = random.nextBoolean() ? scan.reversed() : scan;
    return random.nextBoolean() ? scan.keysOnly() : scan;
  }

  private KeyRange range() {
    return new KeyRange(maybe(this::bytes), maybe(this::bytes));
  }

  private ReadOptions readOptions() {
    int level = random.nextInt(LEVELS.size() + 1);
    return level == 0 ? ReadOptions.DEFAULT : ReadOptions.of(LEVELS.get(level - 1));
  }

  /** Returns a version. Both of its parts are unsigned and may use all bits. */
  Version version() {
    return new Version(anyLong(), random.nextBoolean() ? random.nextInt() : random.nextInt(300));
  }

  String text() {
    return one(TEXTS);
  }

  /** Returns 0 to 3,000 bytes, often as a view into a larger array. */
  Bytes bytes() {
    int length =
        switch (random.nextInt(6)) {
          case 0 -> 0;
          case 1 -> 1;
          case 2 -> random.nextBoolean() ? 480 : 4096;
          default -> random.nextInt(3_000);
        };
    byte[] array = new byte[length + 20];
    random.nextBytes(array);
    return random.nextBoolean()
        ? UnsafeBytes.wrap(array, random.nextInt(20), length)
        : Bytes.copyOf(array, 0, length);
  }

  /** Returns a non-negative number. */
  long positive() {
    return random.nextInt(4) == 0 ? random.nextLong() >>> 1 : LONGS[random.nextInt(LONGS.length)];
  }

  long anyLong() {
    return random.nextInt(3) == 0 ? random.nextLong() : ~positive();
  }

  <T> List<T> list(Supplier<T> element) {
    return Stream.generate(element).limit(random.nextInt(5)).toList();
  }

  <T> T one(List<T> of) {
    return of.get(random.nextInt(of.size()));
  }

  <T> @Nullable T maybe(Supplier<T> value) {
    return random.nextBoolean() ? value.get() : null;
  }
}
