package dev.quoin.kv.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.tck.Awaits;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;

/** Tests the console's list of entries. */
final class ConsoleListTest extends ConsoleFixture {
  @BeforeAll
  void fill() throws Exception {
    node.send("PUT", "/v1/keyspaces/_load/entries/checkpoint", "1");
    for (int i = 100; i < 300; i++) {
      put("row" + i, "1");
    }
  }

  private void awaitPage(int number, String firstKey) throws Exception {
    browser.awaitText("#page", "page " + number);
    browser.awaitQuiet();
    assertThat(browser.text("#page")).isEqualTo("page " + number);
    assertThat(browser.text("#entries a")).isEqualTo(firstKey);
  }

  @Test
  void doubleClickTurnsOnePageAndShowsItsTop() throws Exception {
    open("#keys");
    awaitPage(1, "row100");

    browser.doubleClick("Next");
    awaitPage(2, "row150");
    assertThat(browser.eval("scrollY")).isEqualTo(0L);
    assertThat(browser.text("#entry")).contains("Select a key");

    browser.hold("entries");
    browser.click("Next");
    browser.click("Next");
    browser.release(false);
    awaitPage(3, "row200");

    browser.doubleClick("Previous");
    awaitPage(2, "row150");
  }

  @Test
  void focusStaysOnThePagerAtTheLastAndTheFirstPage() throws Exception {
    open("#keys/default");
    browser.fill("[name=prefix]", "row2");
    browser.awaitText("#entries a", "row200");

    for (String button : List.of("next", "previous")) {
      boolean isNext = button.equals("next");
      browser.type("#" + button, Keys.ENTER);
      awaitPage(isNext ? 2 : 1, isNext ? "row250" : "row200");
      // A browser takes the focus from a disabled button when it next draws the page.
      browser.eval("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))");
      assertThat(browser.eval("document.activeElement.id")).isEqualTo(button);

      browser.press(Keys.ENTER);
      awaitPage(isNext ? 2 : 1, isNext ? "row250" : "row200");
    }
  }

  @Test
  void addressOfAnUnknownKeyspaceSaysSoAndOffersNoWrite() throws Exception {
    open("#keys/mistyped/key");

    browser.awaitText("#entries", "The keyspace mistyped does not exist");
    browser.awaitText(MESSAGE, "The keyspace mistyped does not exist");
    assertThat(browser.control("New entry")).isNull();
    assertThat(browser.control("Save")).isNull();
  }

  @Test
  void reloadKeepsThePrefixAndThePage() throws Exception {
    open("#keys/default");
    browser.fill("[name=prefix]", "row2");
    browser.awaitText("#entries a", "row200");
    browser.click("Next");
    awaitPage(2, "row250");

    browser.reload();

    awaitPage(2, "row250");
    assertThat(browser.eval("document.querySelector('[name=prefix]').value")).isEqualTo("row2");
    browser.click("Previous");
    awaitPage(1, "row200");
  }

  @Test
  void listIsReadAgainAfterAnotherViewAndOnRequest() throws Exception {
    node.send("PUT", "/v1/keyspaces/fresh/entries/one", "1");
    open("#keys/fresh");
    browser.awaitText("#entries", "one");
    node.send("PUT", "/v1/keyspaces/fresh/entries/two", "1");
    browser.click("Cluster");
    browser.awaitText("#summary", "Standalone");
    browser.click("Keys");
    browser.awaitText("#entries", "two");

    node.send("PUT", "/v1/keyspaces/fresh/entries/three", "1");
    browser.click("Refresh");
    browser.awaitText("#entries", "three");
  }

  @Test
  void lateResponseForAnEarlierPrefixIsDiscarded() throws Exception {
    open("#keys/default");
    browser.hold("prefix=row1$");
    browser.fill("[name=prefix]", "row1");
    browser.awaitHeld();
    browser.fill("[name=prefix]", "row29");
    browser.awaitText("#entries a", "row290");

    browser.release(false);

    browser.awaitQuiet();
    assertThat(browser.text("#entries a")).isEqualTo("row290");
  }

  @ParameterizedTest
  @ValueSource(strings = {"(", "(1"})
  void prefixThatMayBeATupleOrTextFindsBoth(String prefix) throws Exception {
    for (String key : List.of("(1)%20first", "%15%01", "plain")) {
      node.send("PUT", "/v1/keyspaces/mixed/entries/" + key, "1");
    }
    open("#keys/mixed");
    browser.awaitText("#entries", "plain");

    browser.fill("[name=prefix]", prefix);

    Awaits.until(() -> !browser.text("#entries").contains("plain"));
    assertThat(browser.text("#entries")).contains("(1)", "\\x281) first");
  }

  @Test
  void deletingTheOnlyEntryOfTheLastPageShowsThePageBefore() throws Exception {
    for (int i = 100; i <= 150; i++) {
      node.send("PUT", "/v1/keyspaces/shrinking/entries/row" + i, "1");
    }
    open("#keys/shrinking");
    browser.click("Next");
    browser.click("row150");
    browser.awaitValue("1");

    browser.click("Delete");
    browser.click("Delete");

    browser.awaitText("#entries", "row100");
    assertThat(browser.control("Previous")).isNull();
  }

  @Test
  void strayPercentSignInTheAddressStandsForItself() throws Exception {
    put("z100%25", "full");
    open("#keys/default/z100%");
    browser.awaitValue("full");
    node.send("DELETE", ENTRIES + "z100%25", "");

    browser.eval("location.hash = '#keys/100%'");

    browser.awaitText("#entries .bad", "100%");
  }

  @Test
  void prefixWithBackslashesIsFoundAsStoredAndAsShown() throws Exception {
    for (String key : List.of("%5C%5Csrv%5Cshare%5Cfile", "plain")) {
      node.send("PUT", "/v1/keyspaces/paths/entries/" + key, "1");
    }
    open("#keys/paths");
    for (String prefix : List.of("\\\\srv\\share", "\\\\\\\\srv\\\\share", "\\\\")) {
      browser.fill("[name=prefix]", "\\other");
      browser.awaitText("#entries", "\\\\ is one backslash");

      browser.fill("[name=prefix]", prefix);

      Awaits.until(() -> browser.text("#entries").matches("(?s)(?!.*plain).*file.*"));
      assertThat(browser.eval("document.querySelectorAll('#entries a').length")).isEqualTo(1L);
    }
  }
}
