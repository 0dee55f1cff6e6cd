package dev.quoin.kv.spring;

import static dev.quoin.kv.spring.Processes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAccumulator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs three instances of the example's fat jar as a cluster. {@code -Dshop.victims=3} restarts and
 * kills each of them instead of only the first.
 */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class MembersIT {
  private static final int MEMBERS = 3;
  private static final int CUSTOMERS = 12;
  private static final int INVOICES_PER_STEP = 30;

  /** One run of an instance. It is live until the test stops it. */
  private record Shop(Process process, int port) {}

  @TempDir Path directory;
  private final Map<Integer, Shop> live = new ConcurrentHashMap<>();
  private final Set<String> invoices = ConcurrentHashMap.newKeySet();
  private final Queue<String> violations = new ConcurrentLinkedQueue<>();
  private final AtomicInteger requests = new AtomicInteger();
  private final LongAccumulator slowestNanos = new LongAccumulator(Math::max, 0);
  private final HttpClient probe = HttpClient.newHttpClient();
  private final ExecutorService threads = Executors.newFixedThreadPool(CUSTOMERS);
  private volatile boolean isLoaded = true;
  private Processes processes;

  /** For each instance, its HTTP port, its client port and its peer port. */
  private int[] ports;

  @BeforeEach
  void prepare() throws IOException {
    processes = new Processes(directory.resolve("output"));
    ports = Processes.freePorts(3 * MEMBERS + 1);
  }

  @AfterEach
  void stop() throws Exception {
    threads.shutdownNow();
    processes.killAll();
    System.out.println(processes.output());
  }

  @Test
  void membersThatAreRestartedAndKilledUnderLoadKeepSessionsAndLocks() throws Exception {
    for (int member = 0; member < MEMBERS; member++) {
      startMember(member);
      if (member == 0) {
        assertEquals(503, status(live.get(0), "/actuator/health"));
      }
    }
    for (Shop shop : live.values()) {
      await(() -> status(shop, "/actuator/health") == 200);
    }
    List<Future<?>> customers = new ArrayList<>();
    for (int i = 0; i < CUSTOMERS; i++) {
      customers.add(threads.submit(new Customer()::shop));
    }
    awaitProgress();
    for (boolean isKilled : List.of(false, true)) {
      for (int member = 0; member < Integer.getInteger("shop.victims", 1); member++) {
        Process process = live.remove(member).process();
        if (isKilled) {
          process.destroyForcibly();
        } else {
          process.destroy();
        }
        process.waitFor();
        awaitProgress();
        startMember(member);
        awaitProgress();
      }
    }
    start(MEMBERS, "--quoin.endpoints=127.0.0.1:" + ports[1]);
    awaitProgress();
    isLoaded = false;
    for (Future<?> customer : customers) {
      customer.get();
    }
    assertEquals(List.of(), List.copyOf(violations));
    assertFalse(processes.output().contains("reason: ROLE_CHANGE"), "MicroRaft logs elections");
    System.out.printf(
        "%s requests, %s invoices, slowest request %s ms%n",
        requests, invoices.size(), TimeUnit.NANOSECONDS.toMillis(slowestNanos.get()));
  }

  private void awaitProgress() throws Exception {
    int target = invoices.size() + INVOICES_PER_STEP;
    await(() -> invoices.size() >= target || !violations.isEmpty());
    assertEquals(List.of(), List.copyOf(violations));
  }

  private void startMember(int member) throws Exception {
    List<String> members = new ArrayList<>();
    for (int i = 0; i < MEMBERS; i++) {
      members.add("m%s=127.0.0.1:%s/%s".formatted(i, ports[3 * i + 1], ports[3 * i + 2]));
    }
    start(
        member,
        "--quoin.member.name=m" + member,
        "--quoin.member.data=" + directory.resolve("m" + member),
        "--quoin.member.members=" + String.join(",", members));
  }

  /** Starts an instance, and gives it traffic as soon as its readiness probe succeeds. */
  private void start(int instance, String... store) throws Exception {
    List<String> properties = new ArrayList<>(List.of(store));
    properties.add("--server.port=" + ports[3 * instance]);
    Shop shop =
        new Shop(processes.startShop(properties.toArray(String[]::new)), ports[3 * instance]);
    await(() -> {
      assertTrue(shop.process().isAlive(), "an instance has failed to start");
      return status(shop, "/actuator/health/readiness") == 200;
    });
    live.put(instance, shop);
  }

  private int status(Shop shop, String path) throws Exception {
    return probe
        .send(request(shop, "GET", path), HttpResponse.BodyHandlers.discarding())
        .statusCode();
  }

  private static HttpRequest request(Shop shop, String method, String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + shop.port() + path))
        .method(method, HttpRequest.BodyPublishers.noBody())
        .timeout(Duration.ofSeconds(60))
        .build();
  }

  /** A browser with one session, whose requests go to random instances. */
  private final class Customer {
    private static final int MAX_ITEMS = 100;

    private final HttpClient browser =
        HttpClient.newBuilder().cookieHandler(new CookieManager()).build();
    private final Set<String> added = ConcurrentHashMap.newKeySet();

    Void shop() throws InterruptedException {
      for (int round = 0; isLoaded; round++) {
        String item = "item" + round % MAX_ITEMS;
        if (call("POST", "/cart/" + item) != null) {
          added.add('"' + item + '"');
        }
        String cart = call("GET", "/cart");
        if (cart != null && !added.stream().allMatch(cart::contains)) {
          violations.add("the cart " + cart + " lacks some of " + added);
        }
        String invoice = call("POST", "/invoices");
        if (invoice != null && !invoices.add(invoice)) {
          violations.add("two holders of the lock have issued invoice " + invoice);
        }
      }
      return null;
    }

    /** Returns the response, or null after a failure. */
    private String call(String method, String path) throws InterruptedException {
      List<Shop> shops = List.copyOf(live.values());
      Shop shop = shops.get(ThreadLocalRandom.current().nextInt(shops.size()));
      long startNanos = System.nanoTime();
      Object failure;
      try {
        HttpResponse<String> response =
            browser.send(request(shop, method, path), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() == 200) {
          requests.incrementAndGet();
          slowestNanos.accumulate(System.nanoTime() - startNanos);
          return response.body();
        }
        failure = response.statusCode();
      } catch (IOException e) {
        failure = e;
      }
      if (live.containsValue(shop)) {
        violations.add("%s %s failed at %s: %s".formatted(method, path, shop, failure));
      }
      return null;
    }
  }
}
