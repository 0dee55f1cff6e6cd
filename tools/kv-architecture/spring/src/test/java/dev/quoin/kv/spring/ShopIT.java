package dev.quoin.kv.spring;

import static dev.quoin.kv.spring.Processes.await;
import static dev.quoin.kv.spring.Processes.freePorts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.quoin.kv.Kv;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the example's fat jar with an embedded store and as a client. The application must survive
 * {@code kill -9} of a node.
 */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class ShopIT {
  @TempDir Path directory;
  private Processes processes;
  private final HttpClient browser =
      HttpClient.newBuilder().cookieHandler(new CookieManager()).build();
  private final HttpClient probe = HttpClient.newHttpClient();
  private final ExecutorService threads = Executors.newFixedThreadPool(8);
  private int port;

  @BeforeEach
  void prepare() {
    processes = new Processes(directory.resolve("output"));
  }

  @AfterEach
  void stop() throws InterruptedException {
    threads.shutdownNow();
    processes.killAll();
  }

  @Test
  void embeddedStoreKeepsSessionsCountersAndCacheAcrossACrash() throws Exception {
    String store = "--quoin.data=" + directory.resolve("data");
    Process shop = startShop(store);
    String quote = use(1);
    assertTrue(call("GET", "/actuator/metrics/quoin.storage.entries").contains("VALUE"));
    shop.destroyForcibly().waitFor();
    startShop(store);
    assertEquals(quote, use(9));
    logOut();
  }

  @Test
  void applicationSurvivesLosingOneNodeAndIsUnhealthyAfterLosingTwo() throws Exception {
    int[] ports = freePorts(6);
    List<Process> nodes = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      String settings =
          """
          quoin { node.name = n%s, store.data = "%s", listeners.main.endpoint = "127.0.0.1:%s" }
          quoin.cluster.founders { n0 = "127.0.0.1:%s", n1 = "127.0.0.1:%s", n2 = "127.0.0.1:%s" }
          """
              .formatted(i, directory.resolve("n" + i), ports[i], ports[3], ports[4], ports[5]);
      nodes.add(
          processes.startJava(
              "-cp", System.getProperty("java.class.path"), NodeProcess.class.getName(), settings));
    }
    String endpoints =
        "127.0.0.1:%s,127.0.0.1:%s,127.0.0.1:%s".formatted(ports[0], ports[1], ports[2]);
    try (KvClient client =
        KvClient.builder().transport(NettyTransport.client()).endpoints(endpoints).build()) {
      await(() -> client.admin().map().serves(Kv.DEFAULT_KEYSPACE));
    }
    startShop("--quoin.endpoints=" + endpoints);
    String quote = use(1);
    assertTrue(call("GET", "/actuator/metrics/quoin.client.calls").contains("COUNT"));
    nodes.get(0).destroyForcibly().waitFor();
    assertEquals(quote, use(9));
    await(() -> health() == 200);
    logOut();
    nodes.get(1).destroyForcibly().waitFor();
    assertEquals(503, health());
  }

  @Test
  void springBootAppFailsToStartWithAnExplanationIfNoStoreIsConfigured() throws Exception {
    Process shop = processes.startShop("--server.port=0");
    assertEquals(1, shop.waitFor());
    assertTrue(
        processes
            .output()
            .contains(
                "Description:" + System.lineSeparator().repeat(2) + "Neither quoin.endpoints"),
        processes.output());
  }

  /** Fills the cart and takes eight invoice numbers concurrently, and returns a cached quote. */
  private String use(int first) throws Exception {
    call("POST", "/cart/tea");
    List<Callable<Long>> requests = new ArrayList<>();
    for (int i = first; i < first + 8; i++) {
      String item = "item" + i;
      requests.add(() -> {
        call("POST", "/cart/" + item);
        return Long.valueOf(call("POST", "/invoices"));
      });
    }
    Set<Long> numbers = new TreeSet<>();
    for (Future<Long> number : threads.invokeAll(requests)) {
      numbers.add(number.get());
    }
    assertEquals(LongStream.range(first, first + 8).boxed().toList(), List.copyOf(numbers));
    String cart = call("GET", "/cart");
    assertEquals(first + 8, cart.split(",").length, cart);
    return call("GET", "/quotes/tea");
  }

  private void logOut() throws Exception {
    call("POST", "/logout");
    assertEquals("[]", call("GET", "/cart"));
  }

  private Process startShop(String store) throws Exception {
    port = freePorts(1)[0];
    Process shop = processes.startShop("--server.port=" + port, "--quoin.lock.lease=5s", store);
    await(() -> {
      assertTrue(shop.isAlive(), processes.output());
      return health() == 200;
    });
    assertTrue(call("GET", "/actuator/health").contains("\"quoin\""));
    return shop;
  }

  private String call(String method, String path) throws Exception {
    HttpResponse<String> response =
        browser.send(request(method, path), HttpResponse.BodyHandlers.ofString());
    assertEquals(200, response.statusCode(), path + "\n" + processes.output());
    return response.body();
  }

  /** A probe has no session cookie, whose lookup would fail before the health check. */
  private int health() throws Exception {
    return probe
        .send(request("GET", "/actuator/health"), HttpResponse.BodyHandlers.discarding())
        .statusCode();
  }

  private HttpRequest request(String method, String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
        .method(method, HttpRequest.BodyPublishers.noBody())
        .build();
  }
}
