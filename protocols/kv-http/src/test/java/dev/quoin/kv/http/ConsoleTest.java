package dev.quoin.kv.http;

import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Kv;
import dev.quoin.kv.TupleCodec;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.cluster.catalog.CatalogCommand;
import dev.quoin.kv.internal.text.PercentEncoding;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;
import tools.jackson.databind.JsonNode;

/** Tests the Cluster view and the layout of the console. */
final class ConsoleTest extends ConsoleFixture {

  @Override
  WebNode startNode(Path directory) throws Exception {
    String cluster =
        """
        settings.hosts = "%s" }, quoin.node.name = n1, quoin.node.zone = rack-7, quoin.store.durability = sync, quoin.cluster {
          founders.n1 = "localhost:%s", shards = 2, heartbeat = 50 ms
        """;
    WebNode started = WebNode.start(directory, cluster.formatted(Browser.NAME, FreePorts.next(1)));
    Awaits.until(
        "the cluster to accept a write",
        () -> started.send("PUT", ENTRIES + "first", "1").statusCode() == 204);
    return started;
  }

  @BeforeEach
  void useDesktopScreen() {
    browser.resize(1440, 900, false);
  }

  @Test
  void consoleShowsNodesShardsTrafficAndAlarms() throws Exception {
    open("");
    browser.awaitText("#nodes", "n1");
    browser.awaitText("#nodes", "up");
    browser.awaitText("#shards", "leads");
    browser.awaitText("#nodes", "rack-7");
    browser.awaitText("#slowest", "first");
    Awaits.until(
        "writes to be counted",
        () -> put("first", "2") == 204 && browser.text(".chart dd").matches("[0-9.]+/s"));
    assertThat(browser.text("#alarms")).contains("fewer than 3 copies");
  }

  @Test
  void consoleCountsNeitherTheCatalogNorTheParentsOfASplitAsShards(@TempDir Path directory)
      throws Exception {
    String cluster =
        """
        }, quoin.node.name = n1, quoin.store.durability = sync, quoin.cluster {
          founders.n1 = "localhost:%s", shards = 2, heartbeat = 50 ms
        """;
    try (WebNode split = WebNode.start(directory, cluster.formatted(FreePorts.next(1)))) {
      Awaits.until(
          "the cluster to accept a write",
          () -> split.send("PUT", ENTRIES + "key", "1").statusCode() == 204);
      split.change(
          new CatalogCommand.StartSplit("default", nCopies(4, List.of("n1#1")), 1L << 40, 0));
      browser.open("localhost", split, "");
      browser.awaitText("#summary", "· 4 shards");
      assertThat(browser.text("#shards")).contains("default (not serving)");
      assertThat(browser.text("#nodes")).containsPattern("replicas\\s+5\\b");
    }
  }

  @Test
  void consoleShowsHowFullANodeIsAndWarnsBeforeItsLimit() throws Exception {
    open("");
    browser.awaitText("#nodes", "disk");
    assertThat(browser.text("#nodes")).containsPattern("disk\\s+\\d+% of \\d");
    long taken = ProcessMemory.limitBytes() / 100 * 85 - ProcessMemory.usedBytes();
    LongSupplier otherStore = () -> taken;
    ProcessMemory.register(otherStore);
    try {
      browser.awaitText("#nodes .use.low", "memory");
      browser.awaitText("#alarms", "memory of node n1");
      assertThat(browser.text("#nodes")).containsPattern("memory\\s+8\\d% of .*, low");
    } finally {
      ProcessMemory.unregister(otherStore);
    }
    Awaits.until("the warning to end", () -> !browser.text("#alarms").contains("memory"));
  }

  @Test
  void consoleShowsAQuotaAndWarnsWhenItIsReached() throws Exception {
    node.send("PUT", "/v1/keyspaces/small/entries/key", "value");
    node.change(new CatalogCommand.SetQuota("small", 4));
    open("");
    browser.awaitText("#notes", "keyspace small uses 8");
    browser.awaitText("#alarms", "keyspace small has reached its quota");
    node.change(new CatalogCommand.DropKeyspace("small"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost", "127.0.0.1", Browser.NAME})
  void consoleCreatesAnEntryAndEscapesHtmlOnAnyAllowedHost(String host) throws Exception {
    browser.open(host, node, "#keys");
    browser.click("New entry");
    browser.fill("[name=key]", "made at " + host);
    browser.fill("textarea", "<img src=x onerror=alert(1)>");
    browser.click("Save");
    browser.awaitText("#entries", "made at " + host);
    browser.awaitText("#entries", "<img src=x onerror=alert(1)>");
    assertThat(browser.eval("document.querySelectorAll('main img').length")).isEqualTo(0L);
    assertThat(stored("made%20at%20" + host)).startsWith("<img");
  }

  @Test
  void longKeysShowTheirStartAndTheirEndEverywhere(@TempDir Path directory) throws Exception {
    String start = "tenant:" + "0123456789".repeat(15);
    try (WebNode fresh = WebNode.start(directory, "")) {
      fresh.send("PUT", ENTRIES + start + ":ab", "first");
      fresh.send("PUT", ENTRIES + start + ":cd", "second");
      browser.resize(1366, 768, false);
      browser.open("localhost", fresh, "");
      browser.awaitText("#slowest", "put");
      assertThat(browser.text("#slowest .key")).matches("tenant:\\d+…\\d+:(ab|cd)");
      assertThat(
              browser.is(
                  "(box => box.scrollWidth === box.clientWidth)(document.querySelector('#slowest'))"))
          .isTrue();

      browser.open("localhost", fresh, "#keys/default/" + start + ":ab");
      browser.awaitValue("first");
      browser.awaitText("#entries", "second");
      assertThat(browser.text("#entries"))
          .containsPattern("(?s)tenant:\\d+…\\d+:ab.*tenant:\\d+…\\d+:cd");
      assertThat(browser.text("#entry h2")).matches("tenant:\\d+…\\d+:ab");
      assertThat(
              browser.is(
                  "Array.from(document.querySelectorAll('#entries .key, #entry h2')).every(key => key.scrollHeight === key.clientHeight)"))
          .isTrue();
      browser.click("Whole key");
      assertThat(browser.text("#entry details .key")).isEqualTo(start + ":ab");

      browser.type("textarea", " draft");
      browser.eval("location.hash = arguments[0]", "#keys/default/" + start + ":cd");
      browser.awaitValue("second");
      assertThat(browser.text("#unsaved")).matches("Not saved: tenant:\\d+…\\d+:ab in default");
      browser.click("Delete");
      assertThat(browser.text("dialog")).containsPattern("Delete tenant:\\d+…\\d+:cd\\?");
    }
  }

  record Everything(String text, long number, boolean flag, Bytes bytes, UUID id) {}

  @Test
  void consoleShowsTupleKeysAsTextAndFiltersByThem() throws Exception {
    Everything parts =
        new Everything(
            "<img src=x> \"é\"  \\\0",
            Long.MIN_VALUE,
            true,
            Bytes.copyOf(new byte[] {0, -1}),
            new UUID(1, -1));
    String key =
        PercentEncoding.encode(
            Bytes.utf8("{shop}").concat(TupleCodec.of(Everything.class).encode(parts)));
    String shown =
        "{shop}(\"<img src=x> \\\"é\\\"  \\\\\\x00\", -9223372036854775808, true, 0x00ff, 00000000-0000-0001-ffff-ffffffffffff)";
    for (String each :
        List.of(key, "%7Bshop%7D%02orders%00%15%11", "00000000000000017", "(1)", "%15%00")) {
      node.send("PUT", "/v1/keyspaces/tuples/entries/" + each, "value");
    }
    open("#keys/tuples/" + key);
    browser.awaitText("#entry h2", shown);
    browser.awaitText("#entries", shown);
    assertThat(browser.text("#entries"))
        .contains("{shop}(\"orders\", 17)", "00000000000000017", "\\x281)", "\\x15\\x00");
    assertThat(browser.eval("document.querySelectorAll('main img').length")).isEqualTo(0L);

    browser.fill("[name=prefix]", "{shop}(\"orders\"");
    Awaits.until("the filter to apply", () -> !browser.text("#entries").contains(shown));
    assertThat(browser.text("#entries")).contains("{shop}(\"orders\", 17)");
    browser.fill("[name=prefix]", shown);
    browser.awaitText("#entries", shown);
    assertThat(browser.text("#entries")).doesNotContain("orders");
    node.change(new CatalogCommand.DropKeyspace("tuples"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "#keys", "#keys/default/first"})
  void consoleFitsAPhoneScreenWithoutHorizontalScrolling(String view) throws Exception {
    browser.resize(360, 740, true);
    open(view);
    browser.awaitText(view.isEmpty() ? "#nodes" : "#keys-view", view.isEmpty() ? "n1" : "first");
    assertThat(browser.eval("document.documentElement.scrollWidth")).isEqualTo(360L);
  }

  @Test
  void consoleHasALogicalTabOrderWithVisibleFocus() throws Exception {
    open("#keys");
    browser.awaitText("#entries", "first");
    List<Object> order = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      browser.press(Keys.TAB);
      order.add(browser.eval("(e => e.name || e.id || e.innerText)(document.activeElement)"));
      assertThat(browser.is("document.activeElement.matches(':focus-visible')"))
          .as(order.toString())
          .isTrue();
    }
    assertThat(order).startsWith("Quoin", "Cluster", "Keys", "keyspace", "prefix", "new-entry");
  }

  @Test
  void nodeThatServesThePageIsNamedWhileItIsDownAndKeysRecovers(@TempDir Path directory)
      throws Exception {
    String settings =
        """
        endpoint = "localhost:%s" }, quoin.node.name = n1, quoin.store.durability = sync, quoin.cluster {
          founders.n1 = "localhost:%s", shards = 1, heartbeat = 50 ms
        """
            .formatted(FreePorts.next(1), FreePorts.next(1));
    try (WebNode first = WebNode.start(directory, settings)) {
      Awaits.until(() -> first.send("PUT", ENTRIES + "lasting", "1").statusCode() == 204);
      browser.open("localhost", first, "");
      browser.awaitText("#shards", "leads");
    }
    browser.awaitText("#stale", "Node n1 at localhost");
    assertThat(browser.text("#stale")).contains("This view is from");
    assertThat(browser.text("#nodes")).contains("unreachable");
    assertThat(browser.text("#shards")).doesNotContain("leads");

    browser.click("Keys");
    browser.awaitText("#entries", "not responding");
    try (WebNode _ = WebNode.start(directory, settings)) {
      browser.awaitText("#entries", "lasting");
      assertThat(browser.text("#stale")).isEmpty();
    }
  }

  @Test
  void entriesOfAnEventualPoolAreCreatedSavedAndDeleted() throws Exception {
    String entry = "/v1/keyspaces/carts/entries/ann";
    assertThat(node.send("PUT", "/v1/pools/loose?mode=eventual&shards=1", "").statusCode())
        .isEqualTo(201);
    assertThat(node.send("PUT", "/v1/keyspaces/carts?pool=loose", "").statusCode()).isEqualTo(201);
    Awaits.until(() -> node.get(entry).statusCode() == 404);
    open("#keys/carts");

    browser.click("New entry");
    browser.fill("[name=key]", "ann");
    browser.fill("textarea", "tea");
    browser.fill("[name=ttl]", "1h");
    browser.click("Save");
    browser.awaitText(MESSAGE, "Saved.");
    assertThat(browser.text(MESSAGE)).contains("cannot detect a concurrent change");
    Instant expiry = expiryOf(entry);

    browser.type("textarea", ", milk");
    browser.click("Save");
    browser.awaitText(MESSAGE, "Saved.");
    assertThat(node.get(entry).body()).asString().isEqualTo("tea, milk");
    assertThat(expiryOf(entry)).isCloseTo(expiry, within(1, ChronoUnit.MINUTES));

    node.send("PUT", entry, "coffee");
    browser.type("textarea", ", sugar");
    browser.click("Save");
    browser.click("Overwrite");
    browser.awaitText(MESSAGE, "Saved.");
    assertThat(node.get(entry).body()).asString().isEqualTo("tea, milk, sugar");

    browser.click("Delete");
    browser.click("Delete");
    browser.awaitText(MESSAGE, "Deleted.");
    assertThat(node.get(entry).statusCode()).isEqualTo(404);
    node.change(new CatalogCommand.DropKeyspace("carts"));
  }

  private Instant expiryOf(String entry) throws Exception {
    return Instant.parse(node.get(entry).headers().firstValue("Quoin-Expires").orElseThrow());
  }

  @Test
  void listAndEntryRecoverWithTheMajority(@TempDir Path directory) throws Exception {
    String first =
        """
        }, quoin.node.name = n1, quoin.store.durability = sync, quoin.cluster {
          founders { n1 = "localhost:%s", n2 = "localhost:%s" }, shards = 1, heartbeat = 50 ms
        """
            .formatted(FreePorts.next(1), FreePorts.next(1));
    String second = first.replace("name = n1", "name = n2");
    try (WebNode survivor = WebNode.start(directory.resolve("1"), first)) {
      try (WebNode _ = WebNode.start(directory.resolve("2"), second)) {
        Awaits.until(() -> survivor.send("PUT", ENTRIES + "lasting", "value").statusCode() == 204);
      }
      Awaits.until(() -> survivor.get(ENTRIES + "lasting?timeout=1s").statusCode() == 503);
      browser.open("localhost", survivor, "#keys/default/lasting");
      browser.awaitText("#entries .bad", " ");
      browser.awaitText(MESSAGE, "Retry");

      try (WebNode _ = WebNode.start(directory.resolve("2"), second)) {
        browser.awaitText("#entries", "lasting");
        browser.awaitValue("value");
      }
    }
  }

  @Test
  void firstWritesToANewKeyspaceAreNoFailuresInTheChart(@TempDir Path directory) throws Exception {
    int port = FreePorts.next(1);
    String settings =
        """
        }, quoin.listeners.main.endpoint = "localhost:%s", quoin.node.name = n1, quoin.store.durability = sync, quoin.cluster {
          founders.n1 = "localhost:%s", shards = 1, heartbeat = 50 ms
        """
            .formatted(port, FreePorts.next(1));
    try (WebNode fresh = WebNode.start(directory, settings);
        Kv kv =
            KvClient.builder()
                .transport(NettyTransport.client())
                .endpoints("localhost:" + port)
                .build()) {
      Awaits.until(() -> fresh.send("PUT", ENTRIES + "first", "1").statusCode() == 204);
      browser.open("localhost", fresh, "");
      browser.awaitText(".chart dd", "/s");

      kv.keyspace("loaded").put(Bytes.utf8("key"), Bytes.utf8("value"));

      assertThat(fresh.get("/metrics").body()).asString().contains("outcome=\"session_expired\"");
      Awaits.until(() -> traffic(fresh, "writesPerSecond").anyMatch(rate -> rate > 0));
      assertThat(traffic(fresh, "failuresPerSecond")).containsOnly(0.0);
    }
  }

  /** Returns one series of the charts. */
  private static DoubleStream traffic(WebNode of, String series) throws Exception {
    return WebNode.json(of.get("/v1/cluster")).get("traffic").findValues(series).stream()
        .mapToDouble(JsonNode::asDouble);
  }
}
