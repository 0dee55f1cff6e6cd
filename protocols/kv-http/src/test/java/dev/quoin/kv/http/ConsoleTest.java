package dev.quoin.kv.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.TupleCodec;
import dev.quoin.kv.consensus.catalog.CatalogCommand;
import dev.quoin.kv.spi.internal.PercentEncoding;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the web console in a real browser. */
@Tag("campaign")
final class ConsoleTest {
  private static final String ENTRIES = "/v1/keyspaces/default/entries/";
  private static final int TAB = 9;

  private static Browser browser;
  private static WebNode node;

  @BeforeAll
  static void start(@TempDir Path profile, @TempDir Path directory) throws Exception {
    Optional<Path> program = Browser.find();
    assumeTrue(
        program.isPresent(), "no browser on the PATH (expected: chromium, or google-chrome)");
    browser = Browser.start(program.get(), profile);
    String cluster =
        """
        settings.hosts = "%s" }, quoin.node.name = n1, quoin.node.zone = rack-7, quoin.store.durability = sync, quoin.cluster {
          founders.n1 = "localhost:%s", shards = 2, heartbeat = 50 ms
        """;
    node = WebNode.start(directory, cluster.formatted(Browser.NAME, FreePorts.next(1)));
    Awaits.until("the cluster to accept a write", () -> put("first", "1") == 204);
  }

  @AfterAll
  static void stop() throws Exception {
    if (browser != null) {
      browser.close();
    }
    if (node != null) {
      node.close();
    }
  }

  private static int put(String key, String value) throws Exception {
    return node.send("PUT", ENTRIES + key, value).statusCode();
  }

  private static String value(String key) throws Exception {
    return new String(node.get(ENTRIES + key).body(), UTF_8);
  }

  private static void open(String host, String view) throws Exception {
    browser.open("about:blank");
    browser.open("http://" + host + ":" + node.port() + "/console" + view);
  }

  @BeforeEach
  void useDesktopScreen() throws Exception {
    browser.resize(1440, 900, false);
  }

  @AfterEach
  void assertNoPageErrors() {
    assertThat(browser.errors()).isEmpty();
  }

  @Test
  void consoleShowsNodesShardsTrafficAndAlarms() throws Exception {
    open("localhost", "");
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
      browser.open("http://localhost:" + split.port() + "/console");
      browser.awaitText("#summary", "· 4 shards");
      assertThat(browser.text("#shards")).contains("default (not serving)");
      assertThat(browser.text("#nodes")).containsPattern("replicas\\s+5\\b");
      browser.open("about:blank");
    }
  }

  @Test
  void consoleShowsHowFullANodeIsAndWarnsBeforeItsLimit() throws Exception {
    open("localhost", "");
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
    open("localhost", "");
    browser.awaitText("#notes", "keyspace small uses 8");
    browser.awaitText("#alarms", "keyspace small has reached its quota");
    node.change(new CatalogCommand.DropKeyspace("small"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost", "127.0.0.1", Browser.NAME})
  void consoleCreatesAnEntryAndEscapesHtmlOnAnyAllowedHost(String host) throws Exception {
    open(host, "#keys");
    browser.click("New entry");
    browser.fill("[name=key]", "made at " + host);
    browser.fill("textarea", "<img src=x onerror=alert(1)>");
    browser.click("Save");
    browser.awaitText("#entries", "made at " + host);
    browser.awaitText("#entries", "<img src=x onerror=alert(1)>");
    assertThat(browser.eval("document.querySelectorAll('main img').length").asInt()).isZero();
    assertThat(value("made%20at%20" + host)).startsWith("<img");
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
    open("localhost", "#keys/tuples/" + key);
    browser.awaitText("#entry h2", shown);
    browser.awaitText("#entries", shown);
    assertThat(browser.text("#entries"))
        .contains("{shop}(\"orders\", 17)", "00000000000000017", "\\x281)", "\\x15\\x00");
    assertThat(browser.eval("document.querySelectorAll('main img').length").asInt()).isZero();

    browser.fill("[name=prefix]", "{shop}(\"orders\"");
    Awaits.until("the filter to apply", () -> !browser.text("#entries").contains(shown));
    assertThat(browser.text("#entries")).contains("{shop}(\"orders\", 17)");
    browser.fill("[name=prefix]", shown);
    browser.awaitText("#entries", shown);
    assertThat(browser.text("#entries")).doesNotContain("orders");
    node.change(new CatalogCommand.DropKeyspace("tuples"));
  }

  @Test
  void consoleAsksBeforeOverwritingAConcurrentChange() throws Exception {
    put("shared", "one");
    open("localhost", "#keys/default/shared");
    Awaits.until(
        () -> browser.eval("document.querySelector('textarea')?.value").asText().equals("one"));
    put("shared", "two");
    browser.fill("textarea", "three");
    browser.click("Save");
    browser.awaitText("#entry .message", "Another client has changed this entry");
    assertThat(value("shared")).isEqualTo("two");
    browser.click("Overwrite");
    browser.awaitText("#entry .message", "Saved");
    assertThat(value("shared")).isEqualTo("three");

    browser.click("Delete");
    browser.click("Cancel");
    assertThat(value("shared")).isEqualTo("three");
  }

  @Test
  void consoleShowsAnEntryExpiringWithoutAReload() throws Exception {
    put("short", "x");
    open("localhost", "#keys/default/short");
    browser.awaitText("#entries", "short");
    browser.fill("[name=ttl]", "2s");
    browser.click("Save");
    browser.awaitText("#entry .left", "expires in");
    browser.awaitText("#entry .message", "has expired");
    Awaits.until("the entry to leave the list", () -> !browser.text("#entries").contains("short"));
  }

  @Test
  void consoleEditsBinaryValuesAsHexAndKeepsTheExpiry() throws Exception {
    byte[] bytes = {(byte) 0xFF, 0, '\r', '\n', 'a'};
    node.send("PUT", ENTRIES + "%FE?ttl=1h", bytes);
    open("localhost", "#keys/default/%FE");
    browser.awaitText("#entry h2", "\\xfe");
    Awaits.until(
        () ->
            browser
                .eval("document.querySelector('textarea').value")
                .asText()
                .equals("ff 00 0d 0a 61"));
    browser.fill("textarea", "ff 00 0d 0a 62");
    browser.click("Save");
    browser.awaitText("#entry .message", "Saved");
    var saved = node.get(ENTRIES + "%FE");
    assertThat(saved.body()).containsExactly(0xFF, 0, '\r', '\n', 'b');
    assertThat(saved.headers().firstValue("Quoin-Expires")).isPresent();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "#keys", "#keys/default/first"})
  void consoleFitsAPhoneScreenWithoutHorizontalScrolling(String view) throws Exception {
    browser.resize(360, 740, true);
    open("localhost", view);
    browser.awaitText(view.isEmpty() ? "#nodes" : "#keys-view", view.isEmpty() ? "n1" : "first");
    assertThat(browser.eval("document.documentElement.scrollWidth").asInt()).isEqualTo(360);
  }

  @Test
  void consoleHasALogicalTabOrderWithVisibleFocus() throws Exception {
    open("localhost", "#keys");
    browser.awaitText("#entries", "first");
    List<String> order = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      browser.press("Tab", TAB);
      order.add(
          browser.eval("(e => e.name || e.id || e.innerText)(document.activeElement)").asText());
      assertThat(browser.eval("document.activeElement.matches(':focus-visible')").asBoolean())
          .as(order.toString())
          .isTrue();
    }
    assertThat(order).startsWith("Quoin", "Cluster", "Keys", "keyspace", "prefix", "new-entry");
  }

  @Test
  void consoleSignsInAndOutWhenAuthenticationIsEnabled(@TempDir Path directory) throws Exception {
    String security =
        "}, quoin.security { enabled = true, administrator { name = root, password = secret }";
    try (WebNode secured = WebNode.start(directory, security)) {
      String root = "Basic " + Base64.getEncoder().encodeToString("root:secret".getBytes(UTF_8));
      Awaits.until(
          "the administrator to exist",
          () -> secured.get("/v1/keyspaces", "Authorization", root).statusCode() == 200);
      browser.open("http://localhost:" + secured.port() + "/console");
      browser.fill("[name=name]", "root");
      browser.fill("[name=password]", "wrong");
      browser.click("Sign in");
      browser.awaitText("#sign-in-view .message", "wrong user name or password for 'root'");
      browser.fill("[name=password]", "secret");
      browser.click("Sign in");
      browser.awaitText("#nodes", "up");
      browser.click("Sign out");
      browser.awaitText("#sign-in-view", "Password");
    }
  }

  @Test
  void consoleReportsANodeOutageAndReconnects(@TempDir Path directory) throws Exception {
    String endpoint = "endpoint = \"localhost:%s\"".formatted(FreePorts.next(1));
    try (WebNode first = WebNode.start(directory, endpoint)) {
      browser.open("http://localhost:" + first.port() + "/console");
      browser.awaitText("#summary", "Standalone node");
    }
    browser.awaitText("#link", "is not responding");
    try (WebNode second = WebNode.start(directory, endpoint)) {
      browser.awaitText("#link", "connected");
      assertThat(second.get("/livez").statusCode()).isEqualTo(200);
    }
  }
}
