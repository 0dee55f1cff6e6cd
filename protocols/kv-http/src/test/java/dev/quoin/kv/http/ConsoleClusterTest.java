package dev.quoin.kv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.quoin.kv.tck.Awaits;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the console on three nodes, where a replica can lag and a node can restart. */
final class ConsoleClusterTest extends ConsoleFixture {
  private static final String CARTS = "/v1/keyspaces/carts";

  private ThreeNodes nodes;

  @BeforeEach
  void startCluster(@TempDir Path directory) throws Exception {
    nodes = new ThreeNodes(directory);
    nodes.start();
  }

  @AfterEach
  void stopCluster() {
    nodes.close();
  }

  private void createEventualKeyspace() throws Exception {
    WebNode first = nodes.get(1);
    assertThat(first.send("PUT", "/v1/pools/loose?mode=eventual&shards=3", "").statusCode())
        .isEqualTo(201);
    assertThat(first.send("PUT", CARTS + "?pool=loose&route=tag", "").statusCode()).isEqualTo(201);
    Awaits.until("every shard to serve", () -> first.get(CARTS + "/entries").statusCode() == 200);
  }

  private void create(String key) throws Exception {
    browser.click("New entry");
    browser.fill("[name=key]", key);
    browser.fill("textarea", "tea");
    browser.fill("[name=ttl]", "1h");
    save();
  }

  private void save() throws Exception {
    browser.click("Save");
    Awaits.until("the save to end", () -> !browser.text(MESSAGE).equals("Saving…"));
    assertThat(browser.text(MESSAGE)).startsWith("Saved.");
    assertThat(browser.text("#entry .left")).matches("expires in (1 h|59 min).*");
    assertThat(browser.control("Delete")).isNotNull();
  }

  private void assertStored(String target, String value) throws Exception {
    HttpResponse<byte[]> stored = nodes.get(1).get(CARTS + "/entries/" + target);
    assertThat(stored.body()).asString().isEqualTo(value);
    assertThat(Instant.parse(stored.headers().firstValue("Quoin-Expires").orElseThrow()))
        .isCloseTo(Instant.now().plus(Duration.ofHours(1)), within(1, ChronoUnit.MINUTES));
  }

  @Test
  void repeatedSavesIntoAnEventualPoolAreSavedAndKeepTheirExpiry() throws Exception {
    createEventualKeyspace();
    browser.open("localhost", nodes.get(1), "#keys/carts");

    for (int cart = 0; cart < 15; cart++) {
      create("cart" + cart);
      for (String item : new String[] {", milk", ", jam"}) {
        browser.type("textarea", item);
        save();
      }
      // A save that follows at once must not take the one before for another client's.
      save();
      assertStored("cart" + cart + "?consistency=quorum", "tea, milk, jam");
    }
  }

  @Test
  void savesIntoAnEventualPoolWorkWithTwoNodesDown() throws Exception {
    createEventualKeyspace();
    browser.open("localhost", nodes.get(1), "#keys/carts");
    create("before");
    nodes.stop(2);
    nodes.stop(3);

    create("during");
    browser.type("textarea", ", milk");
    save();
    assertStored("during", "tea, milk");

    browser.click("Delete");
    browser.click("Delete");
    browser.awaitText(MESSAGE, "Deleted.");
    assertThat(nodes.get(1).get(CARTS + "/entries/during").statusCode()).isEqualTo(404);
  }

  @Test
  void savesDoNotCreateADroppedKeyspaceAgain() throws Exception {
    createEventualKeyspace();
    browser.open("localhost", nodes.get(1), "#keys/carts");
    create("ann");
    assertThat(nodes.get(1).send("DELETE", CARTS, "").statusCode()).isEqualTo(204);

    for (int attempt = 0; attempt < 2; attempt++) {
      browser.type("textarea", ", milk");
      browser.click("Save");
      browser.awaitText(MESSAGE, "The entry was not saved. The keyspace carts does not exist");
    }

    browser.awaitText("#entries", "The keyspace carts does not exist");
    assertThat(browser.value()).isEqualTo("tea, milk, milk");
    assertThat(nodes.get(1).get("/v1/keyspaces").body()).asString().doesNotContain("carts");
  }

  @Test
  void chartsShowTheTrafficBeforeTheVisitAndKeepThatOfARestartedNode() throws Exception {
    for (int i = 0; i < 100; i++) {
      assertThat(
              nodes
                  .get(2)
                  .send("PUT", ENTRIES + "tenant:" + "0123456789".repeat(15) + i, "1")
                  .statusCode())
          .isEqualTo(204);
    }

    browser.open("localhost", nodes.get(1), "");
    // The scale of a chart is shown while any of its points is above zero.
    browser.awaitText(".chart .top", "/s");
    browser.awaitText(".chart .line-2 dd", "/s");
    browser.await("document.querySelector('.chart .line-2 dd').innerText === '0/s'");
    String scale = browser.text(".chart .top");

    nodes.stop(2);
    browser.awaitText("#nodes", "unreachable");
    assertThat(browser.text(".chart .top")).isEqualTo(scale);
    nodes.start();
    Awaits.until("the node to return", () -> !browser.text("#nodes").contains("unreachable"));
    assertThat(browser.text(".chart .top")).isEqualTo(scale);
  }
}
