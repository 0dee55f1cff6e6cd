package dev.quoin.kv.testkit.large;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** The deployment and the shape of the data, both derived from a seed. */
record World(
    Subject subject,
    long seed,
    String engine,
    String transport,
    int heapMib,
    int shards,
    boolean hasEventualPool,
    int keyBytes,
    int mediumValueBytes,
    int smallValueBytes) {
  static final int KIB = 1 << 10;
  static final int MIB = 1 << 20;

  /** The timeout of a call. It is generous, because the search does not judge speed. */
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final List<String> ENGINES = List.of("mmap", "rocks", "lmdb");
  private static final List<Integer> SHARDS = List.of(96, 16, 96, 3, 64, 1, 80);

  enum Subject {
    EMBEDDED,
    STANDALONE,
    CLUSTER
  }

  /** Consecutive seeds take the engines and the shard counts in turn, so a few cover them all. */
  @SuppressWarnings("EnumOrdinal") // It only gives the subjects of one seed different engines.
  static World of(Subject subject, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    boolean isCluster = subject == Subject.CLUSTER;
    String engine = ENGINES.get(Math.floorMod(seed + subject.ordinal(), ENGINES.size()));
    int shards = isCluster ? SHARDS.get(Math.floorMod(seed, SHARDS.size())) : 1;
    // In a smaller heap, so many replicas and their indexes fill the budget, and writes are
    // rejected.
    int minHeapMib = engine.equals("mmap") && shards > 16 ? 128 : 0;
    return new World(
        subject,
        seed,
        engine,
        oneOf(random, "netty", "netty", "grpc"),
        Math.max(minHeapMib, oneOf(random, 96, 112, 128)),
        shards,
        random.nextBoolean() && isCluster,
        oneOf(random, 8, 8, 40, 480),
        oneOf(random, 8 * KIB, 64 * KIB, 256 * KIB),
        oneOf(random, 8, 200));
  }

  @SafeVarargs
  static <T> T oneOf(SplittableRandom random, T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  boolean isEmbedded() {
    return subject == Subject.EMBEDDED;
  }

  int eventualShards() {
    return Math.min(shards, 16);
  }

  long heapBytes() {
    return (long) heapMib * MIB;
  }

  /** Returns a number of keys that is just within a node's limit for one request. */
  long keysPerRequest() {
    boolean isLower = subject == Subject.CLUSTER || transport.equals("grpc");
    return usableHeapBytes() / (isLower ? 1024 : 512);
  }

  /** Returns a size that is just within every limit on a write and on its results. */
  long bytesPerWrite() {
    long replicas = 1L + shards + (hasEventualPool ? eventualShards() : 0);
    return subject == Subject.CLUSTER
        ? Math.max(2 * MIB, (usableHeapBytes() - replicas * 400 * KIB) / 8)
        : 15 * MIB;
  }

  /** A JVM can use slightly less than its heap size. */
  private long usableHeapBytes() {
    return heapBytes() / 20 * 19;
  }

  /**
   * Returns how much data a caller may hold at once. The caller of an embedded store shares its
   * heap, and so must not ask for more than fits.
   */
  long callerBytes() {
    return isEmbedded() ? heapBytes() / 8 : Long.MAX_VALUE;
  }

  /** Returns empty models of the keyspaces, which hold three times the heap once filled. */
  List<Table> newTables() {
    List<Table> tables = new ArrayList<>();
    tables.add(Table.holding("large", heapBytes() * 5 / 2, keyBytes, MIB, false));
    tables.add(Table.holding("medium", heapBytes() / 2, keyBytes, mediumValueBytes, false));
    tables.add(
        new Table("small", keyBytes > 100 ? 20_000 : 60_000, keyBytes, smallValueBytes, false));
    if (hasEventualPool) {
      tables.add(Table.holding("eventual", heapBytes() / 2, keyBytes, 4 * mediumValueBytes, true));
    }
    return tables;
  }

  /** Returns the flags of a JVM that holds a store. They follow those of {@code kv server}. */
  List<String> jvmFlags() {
    return List.of(
        "-Xmx" + heapMib + "m",
        "-Xms" + heapMib * 3 / 4 + "m",
        "-Xmn" + heapMib / 4 + "m",
        "-XX:MaxDirectMemorySize=" + heapMib * 3 / 4 + "m",
        "-Djdk.nio.maxCachedBufferSize=262144",
        "-XX:+UseSerialGC",
        // Otherwise a full collection leaves some garbage in place, which would count as live.
        "-XX:MarkSweepDeadRatio=0",
        "-XX:TieredStopAtLevel=1");
  }
}
