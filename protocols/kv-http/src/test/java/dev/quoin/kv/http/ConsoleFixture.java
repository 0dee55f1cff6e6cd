package dev.quoin.kv.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** A browser and a standalone node for the tests of one class. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ConsoleFixture {
  static final String ENTRIES = "/v1/keyspaces/default/entries/";
  static final String MESSAGE = "#entry .message";

  Browser browser;
  WebNode node;

  Browser startBrowser() {
    return Browser.chromium();
  }

  WebNode startNode(Path directory) throws Exception {
    return WebNode.start(directory, "");
  }

  @BeforeAll
  final void start(@TempDir Path directory) throws Exception {
    node = startNode(directory);
    browser = startBrowser();
  }

  @AfterEach
  final void assertNoScriptErrors() {
    assertThat(browser.takeErrors()).isEmpty();
  }

  @AfterAll
  final void stop() {
    try (WebNode unusedNode = node;
        Browser unusedBrowser = browser) {}
  }

  final void open(String view) throws Exception {
    browser.open("localhost", node, view);
  }

  final int put(String key, String value) throws Exception {
    return node.send("PUT", ENTRIES + key, value).statusCode();
  }

  /** Returns the stored value, or null. */
  final @Nullable String stored(String key) throws Exception {
    HttpResponse<byte[]> response = node.get(ENTRIES + key);
    return response.statusCode() == 404 ? null : new String(response.body(), UTF_8);
  }
}
