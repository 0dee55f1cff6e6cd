package dev.quoin.kv.tck.search;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.Version;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The random arguments of one program. They come from small sets, so that calls meet each other.
 */
public final class Inputs {
  private static final List<String> TAGS = List.of("{a}", "{b}", "{c}", "{d}");
  private static final Bytes ZERO = Bytes.copyOf(new byte[] {0});
  private static final Bytes ONES = Bytes.copyOf(new byte[] {-1});
  private static final List<Long> EXTREMES = List.of(Long.MAX_VALUE, Long.MIN_VALUE);

  private final SplittableRandom random;
  private final Set<Capability> capabilities;
  private final List<String> keyspaces;
  private final List<Bytes> keys;
  private final boolean isRace;

  public Inputs(long seed, Set<Capability> capabilities) {
    this.random = new SplittableRandom(seed);
    this.capabilities = capabilities;
    this.keyspaces = oneIn(2) ? Stack.KEYSPACES : List.of(pick(Stack.KEYSPACES));
    this.keys = Stream.generate(this::newKey).limit(pick(List.of(2, 4, 8, 16, 60))).toList();
    this.isRace = false;
  }

  private Inputs(Inputs all) {
    this.random = all.random;
    this.capabilities = all.capabilities;
    this.keyspaces = List.of(all.keyspace());
    this.keys = all.some(4, all::validKey).stream().distinct().toList();
    this.isRace = true;
  }

  /**
   * Returns the arguments for a {@link Race}: a few keys of one keyspace, current reads of one
   * page, distant expiries, and deltas that cannot overflow a new counter.
   */
  Inputs forRace() {
    return new Inputs(this);
  }

  /** Returns all valid keys of all keyspaces. */
  List<Id> ids() {
    return keyspaces.stream().flatMap(name -> keys.stream().map(key -> new Id(name, key))).toList();
  }

  boolean has(Capability capability) {
    return capabilities.contains(capability);
  }

  public int below(int bound) {
    return random.nextInt(bound);
  }

  public boolean oneIn(int cases) {
    return below(cases) == 0;
  }

  public <T> T pick(List<T> choices) {
    return choices.get(below(choices.size()));
  }

  /** Returns from one to {@code max} generated elements. */
  <T> List<T> some(int max, Supplier<T> element) {
    return Stream.generate(element).limit(1L + below(max)).toList();
  }

  private Bytes newKey() {
    Bytes tag = Bytes.utf8(pick(TAGS));
    int limit = SizeLimits.DEFAULT.keyBytes();
    if (has(Capability.LONG_KEYS)) {
      limit = ModelDraft.MAX_KEY_BYTES;
      tag = padded(tag, pick(List.of(tag.length(), 467, 479, 600, limit - 2)));
    }
    return switch (below(10)) {
      case 0 -> pick(List.of(ZERO, ONES, ONES.concat(ONES)));
      case 1 -> padded(tag, limit);
      case 2, 3, 4 -> tag.concat(pick(List.of(Bytes.EMPTY, ZERO, ONES)));
      default -> tag.concat(Bytes.utf8(Integer.toString(below(20))));
    };
  }

  private static Bytes padded(Bytes prefix, int length) {
    return prefix.concat(Bytes.utf8("x".repeat(length - prefix.length())));
  }

  public String keyspace() {
    return pick(keyspaces);
  }

  public Bytes validKey() {
    return pick(keys);
  }

  /** Returns a key, which is rarely too long. */
  Bytes key() {
    return oneIn(100) ? Bytes.utf8("x".repeat(ModelDraft.MAX_KEY_BYTES + 1)) : validKey();
  }

  Id id() {
    return new Id(keyspace(), key());
  }

  /** Returns a value, which is usually a counter. */
  public Bytes value() {
    return switch (below(16)) {
      case 0 -> Bytes.utf8(pick(List.of("", "", "07", "+7", "-0", "text")));
      case 1 -> Bytes.utf8(pick(EXTREMES).toString());
      case 2 -> {
        byte[] bytes = new byte[below(oneIn(4) ? 5_000 : 20)];
        random.nextBytes(bytes);
        yield Bytes.copyOf(bytes);
      }
      default -> Bytes.utf8(Integer.toString(below(12) - 3));
    };
  }

  /** Returns an amount to subtract, which is never negative. */
  long amount() {
    return !isRace && oneIn(10) ? Long.MAX_VALUE - below(2) : below(5);
  }

  long delta() {
    return !isRace && oneIn(10) ? pick(EXTREMES) : below(7) - 3;
  }

  /**
   * Returns a period in milliseconds. Periods add up to each other, which probes the boundaries.
   */
  long millis() {
    return pick(List.of(1L, 999L, 1_000L, 5_000L, 20_000L));
  }

  /** Returns an expiry that, when resolved, is clearly in the past or clearly in the future. */
  Argument<Expiry> expiry() {
    long millis = isRace || oneIn(3) ? Duration.ofDays(1 + below(3)).toMillis() : millis();
    ToLongFunction<Run> ahead = run -> millis + 2 * run.model.toleranceMillis;
    return switch (has(Capability.UPDATES) ? below(9) : 0) {
      case 0, 1 -> new Argument<>("NEVER", run -> Expiry.NEVER);
      case 2, 3, 4 -> new Argument<>("KEPT", run -> Expiry.KEPT);
      case 5, 6 ->
          new Argument<>(
              "after " + millis + " ms",
              run -> Expiry.after(Duration.ofMillis(ahead.applyAsLong(run))));
      case 7 ->
          new Argument<>("at now + " + millis + " ms", run -> at(run, ahead.applyAsLong(run)));
      default ->
          new Argument<>(
              "at now - " + (millis - 1) + " ms", run -> at(run, 1 - ahead.applyAsLong(run)));
    };
  }

  private static Expiry at(Run run, long fromNowMillis) {
    return Expiry.at(Instant.ofEpochMilli(run.model.nowMillis() + fromNowMillis));
  }

  Argument<Version> version(Id id) {
    boolean isCurrent = !oneIn(3);
    return new Argument<>(isCurrent ? "current" : "stale", run -> run.version(id, isCurrent));
  }

  Argument<ReadOptions> readOptions() {
    Consistency level = pick(List.of(Consistency.values()));
    return isRace || oneIn(2)
        ? new Argument<>("DEFAULT", run -> ReadOptions.DEFAULT)
        : new Argument<>(level.name(), run -> run.stack.prepareRead(level));
  }

  /** Returns a range, which may be empty or have reversed bounds. */
  KeyRange range() {
    return switch (below(8)) {
      case 0 -> KeyRange.atLeast(bound());
      case 1 -> KeyRange.lessThan(bound());
      case 2 -> KeyRange.prefix(prefix());
      case 3 -> KeyRange.single(validKey());
      case 4 -> KeyRange.of(bound(), bound());
      default -> KeyRange.all();
    };
  }

  private Bytes bound() {
    return oneIn(2) ? validKey() : oneIn(2) ? KeyRange.after(validKey()) : prefix();
  }

  private Bytes prefix() {
    Bytes key = validKey();
    return key.slice(0, Math.min(key.length(), below(5)));
  }

  Argument<Scan> scan() {
    Argument<Scan> scan = scanWithoutOptions();
    Argument<ReadOptions> options = readOptions();
    return new Argument<>(scan + " " + options, run -> scan.in(run).with(options.in(run)));
  }

  Argument<Scan> scanWithoutOptions() {
    Scan scan = oneIn(6) ? Scan.prefix(prefix()) : Scan.range(range());
    scan = oneIn(2) ? scan : scan.reversed();
    scan = oneIn(2) ? scan : scan.limit(below(5));
    scan = isRace || oneIn(2) ? scan : scan.pageBytes(pick(List.of(1, 20, 600)));
    Scan chosen = oneIn(3) ? scan.keysOnly() : scan;
    return new Argument<>(
        Step.show(chosen.range())
            + (chosen.isReverse() ? " reversed" : "")
            + (chosen.limit() == Long.MAX_VALUE ? "" : " limit " + chosen.limit())
            + (chosen.pageBytes() == Scan.DEFAULT_PAGE_BYTES
                ? ""
                : " pageBytes " + chosen.pageBytes())
            + (chosen.isKeysOnly() ? " keysOnly" : ""),
        run -> chosen);
  }
}
