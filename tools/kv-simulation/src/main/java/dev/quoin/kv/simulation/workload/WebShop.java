package dev.quoin.kv.simulation.workload;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.simulation.check.EventualModel;
import dev.quoin.kv.simulation.check.Replicas;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.NodeLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The use of an eventual pool by an {@code OrdinaryService}. Products stay, and some are read with
 * a quorum. Visits come and go at a steady rate under keys that never return, and end by an expiry,
 * a delete or a range delete. {@link EventualClient}s change a fixed set of carts.
 */
public final class WebShop implements Workload {
  public static final String POOL = "web";
  public static final Duration GRACE = NodeLimits.TIGHT.withShortGrace().tombstoneGrace();

  private static final String PRODUCTS = "products";
  private static final String VISITS = "visits";
  private static final String CARTS = "carts";
  private static final int PRODUCT_COUNT = 2_000;
  private static final int POPULAR = 0;
  private static final int ENTRIES_PER_VISIT = 20;
  private static final int VISIT_MILLIS = 250;

  /**
   * Rounds of anti-entropy take a tenth of their usual time here, so this is a read every second.
   */
  private static final int READ_MILLIS = 100;

  private static final Duration VISIT_LENGTH = Duration.ofSeconds(1);

  /** The time in which the other replicas get a fast write, also if they must ask for it. */
  private static final Duration SPREAD = Duration.ofSeconds(3);

  private final ClusterDriver cluster;
  private final Mix mix;
  private final SplittableRandom random;
  private final EventualModel model = new EventualModel();
  private final List<EventualClient> shoppers = new ArrayList<>();

  private int visits;
  private int calls;
  private int inFlight;
  private boolean hasBegun;
  private boolean hasEnded;

  /** Creates the pool and the products. */
  public WebShop(ClusterDriver cluster, Mix mix) {
    this.cluster = cluster;
    this.mix = mix;
    this.random = cluster.world().random().split();

    cluster.setUp(new Request.CreatePool(POOL, PoolMode.EVENTUAL, random.nextInt(1, 3), ""));
    cluster.setUp(new Request.CreateKeyspace(PRODUCTS, POOL, RouteRule.single()));
    cluster.setUp(new Request.CreateKeyspace(VISITS, POOL, RouteRule.tag()));
    cluster.setUp(new Request.CreateKeyspace(CARTS, POOL, RouteRule.tag()));
    Batch.Builder products = Batch.builder();
    IntStream.range(0, PRODUCT_COUNT).forEach(i -> products.put(product(i), product(i)));
    AsyncKeyspace keyspace = keyspace(PRODUCTS);
    cluster.await(keyspace.batch(products.build()));
    // A product that is deleted but still read must not hold up the purge of other tombstones.
    cluster.await(keyspace.delete(product(POPULAR)));
    for (String name : List.of("fast0", "fast1", "strong")) {
      shoppers.add(
          new EventualClient(name, keyspace(CARTS), name.equals("strong"), cluster.world(), model)
              .slowedBy(mix.slowdown() / 4));
    }
  }

  private AsyncKeyspace keyspace(String name) {
    AsyncKeyspace keyspace = mix.sharedClient(random).keyspace(name).async();
    return cluster.world().deadlines().checkedEventual(keyspace);
  }

  private static Bytes product(int number) {
    return utf8("product-" + number);
  }

  @Override
  public void begin() {
    hasBegun = true;
    cluster.run(SPREAD);
    resumeShopping();
    visit();
    readProduct();
  }

  private void resumeShopping() {
    shoppers.forEach(client -> client.writeFor(Duration.ofDays(1)));
  }

  private void pauseShopping() {
    shoppers.forEach(client -> client.writeFor(Duration.ZERO));
    cluster.until("the carts to rest", () -> shoppers.stream().allMatch(EventualClient::isIdle));
    cluster.run(SPREAD);
  }

  /** Runs a step that loses a disk. No fast write to a cart may exist only there. */
  public void whileDiskIsLost(Runnable loss) {
    pauseShopping();
    loss.run();
    if (hasBegun) {
      resumeShopping();
    }
  }

  private void visit() {
    if (hasEnded) {
      return;
    }
    cluster.after(VISIT_MILLIS, this::visit);
    AsyncKeyspace keyspace = keyspace(VISITS);
    Bytes prefix = utf8("{" + visits++ + "}");
    List<Bytes> keys =
        IntStream.range(0, ENTRIES_PER_VISIT).mapToObj(i -> prefix.concat(utf8("" + i))).toList();
    // Every entry has an expiry, in case its delete is lost with a disk or remains in doubt.
    int ending = visits % 3;
    Expiry expiry = Expiry.after(ending == 0 ? VISIT_LENGTH : GRACE);
    Batch.Builder puts = Batch.builder();
    Batch.Builder deletes = Batch.builder();
    keys.forEach(key -> puts.put(key, key, expiry));
    keys.forEach(deletes::delete);
    track(keyspace.batch(puts.build()));
    if (ending > 0) {
      cluster.after(
          VISIT_LENGTH.toMillis(),
          () ->
              track(
                  ending == 1
                      ? keyspace.batch(deletes.build())
                      : keyspace.deleteRange(KeyRange.prefix(prefix))));
    }
  }

  private void readProduct() {
    if (hasEnded) {
      return;
    }
    cluster.after(READ_MILLIS, this::readProduct);
    int number = random.nextInt(8) > 0 ? POPULAR : random.nextInt(PRODUCT_COUNT);
    track(
        keyspace(PRODUCTS)
            .get(product(number), ReadOptions.of(Consistency.QUORUM))
            .thenAccept(found -> {
              if (found.isPresent() == (number == POPULAR)) {
                String what = "a quorum read of %s found %s".formatted(product(number), found);
                cluster.world().invariants().broken(what, null);
              }
            }));
  }

  /** Counts a call. Its keyspace reports a failure. */
  private void track(CompletableFuture<?> call) {
    calls++;
    inFlight++;
    var _ = call.whenComplete((result, failure) -> inFlight--);
  }

  @Override
  public void end() {
    hasEnded = true;
    pauseShopping();
    cluster.until("the calls of the shop to end", () -> inFlight == 0);
  }

  @Override
  public void check(Map<Bytes, Bytes> contents) {
    for (String name : List.of(PRODUCTS, CARTS)) {
      cluster.poll("replicas of " + name + " to be equal", () -> Replicas.areEqual(cluster, name));
    }
    model.check(cluster.contents(CARTS));
    checkProducts("the pool", cluster.contents(PRODUCTS).keySet().stream());
  }

  /** Throws an {@link AssertionError} unless these keys include exactly the products on offer. */
  public void checkProducts(String holder, Stream<Bytes> keys) {
    long found = keys.filter(key -> key.startsWith(utf8("product-"))).count();
    int expected = PRODUCT_COUNT - 1;
    if (found != expected) {
      throw new AssertionError(
          "%s has %s products instead of %s".formatted(holder, found, expected));
    }
  }

  @Override
  public int calls() {
    return calls + shoppers.stream().mapToInt(EventualClient::calls).sum();
  }
}
