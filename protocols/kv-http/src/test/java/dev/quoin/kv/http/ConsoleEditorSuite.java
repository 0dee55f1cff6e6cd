package dev.quoin.kv.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.tck.Awaits;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;

/** Tests the console's editor, in each browser. */
abstract class ConsoleEditorSuite extends ConsoleFixture {
  private void edit(String key, String value) throws Exception {
    put(key, value);
    open("#keys/default/" + key);
    browser.awaitText("#entry .facts", "version");
  }

  private void save() throws Exception {
    browser.click("Save");
    browser.awaitText(MESSAGE, "Saved.");
  }

  private void create(String key, String value) throws Exception {
    browser.click("New entry");
    browser.fill("[name=key]", key);
    browser.fill("textarea", value);
    save();
    assertThat(browser.text("#entry h2")).isEqualTo(key);
  }

  @Test
  void entryThatIsCreatedAgainIsNotOverwrittenByTheNextOne() throws Exception {
    edit("order42", "old");
    browser.click("Delete");
    browser.click("Cancel");
    browser.await("!document.querySelector('dialog')");
    assertThat(stored("order42")).isEqualTo("old");
    browser.click("Delete");
    browser.click("Delete");
    browser.awaitText(MESSAGE, "Deleted.");

    create("order42", "again");
    assertThat(browser.is("document.querySelector('[name=key]') === null")).isTrue();
    create("order43", "next");

    assertThat(stored("order42")).isEqualTo("again");
    assertThat(stored("order43")).isEqualTo("next");
  }

  @Test
  void overwriteStoresTheTextOnTheScreen() throws Exception {
    edit("shared", "one");
    put("shared", "two");
    browser.fill("textarea", "three");
    browser.click("Save");
    browser.awaitText(MESSAGE, "Another client has changed this entry");
    assertThat(stored("shared")).isEqualTo("two");

    browser.type("textarea", " and four");
    browser.click("Overwrite");

    browser.awaitText(MESSAGE, "Saved.");
    assertThat(stored("shared")).isEqualTo("three and four").isEqualTo(browser.value());
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"a\":[],\"n\":1}", "{\n\t\"n\": 1}\n", "{\r\n  \"n\" :1}\r\n"})
  void editOfJsonChangesOnlyWhatWasTyped(String json) throws Exception {
    edit("json", json);
    browser.click("JSON");
    assertThat(browser.value()).contains("\n  \"n\": 1\n}");
    browser.click("Text");

    browser.eval(
        "(area => { area.focus(); area.setSelectionRange(area.value.indexOf('1'), area.value.indexOf('1') + 1); })(document.querySelector('textarea'))");
    browser.press(Keys.NUMPAD2);
    save();

    assertThat(stored("json")).isEqualTo(json.replace('1', '2'));
  }

  @Test
  void jsonThatAnEditBreaksIsSavedOnlyOnRequest() throws Exception {
    edit("broken", "[1]");
    browser.type("textarea", ",");
    browser.click("Save");
    browser.awaitText(MESSAGE, "no longer valid JSON");
    assertThat(stored("broken")).isEqualTo("[1]");

    browser.click("Save anyway");
    browser.awaitText(MESSAGE, "Saved.");
    assertThat(stored("broken")).isEqualTo("[1],");
  }

  @Test
  void entryThatHasExpiredSaysThatASaveWouldNotExpire() throws Exception {
    edit("short", "x");
    browser.fill("[name=ttl]", "2s");
    browser.click("Save");
    browser.awaitText(MESSAGE, "expired");

    assertThat(browser.text(MESSAGE)).contains("never expires");
    assertThat(browser.eval("document.querySelector('[name=ttl]').placeholder")).isEqualTo("never");
    Awaits.until("the entry to leave the list", () -> !browser.text("#entries").contains("short"));
  }

  @Test
  void numberOpensAsHexAndKeepsItsExpiry() throws Exception {
    node.send("PUT", ENTRIES + "%FE?ttl=1h", new byte[] {0, 0, 0, 0, 0, 0, 0, 42});
    open("#keys/default/%FE");
    browser.awaitValue("00 00 00 00 00 00 00 2a");
    assertThat(browser.text("#entry")).contains("\\xfe", "control characters", "expires in");

    browser.type("textarea", Keys.BACK_SPACE + "b");
    save();

    HttpResponse<byte[]> saved = node.get(ENTRIES + "%FE");
    assertThat(saved.body()).containsExactly(0, 0, 0, 0, 0, 0, 0, 43);
    assertThat(saved.headers().firstValue("Quoin-Expires")).isPresent();
  }

  @Test
  void textWithMixedLineEndsSaysWhyItIsHex() throws Exception {
    edit("mixed", "a\r\nb\n");
    assertThat(browser.value()).isEqualTo("61 0d 0a 62 0a");
    assertThat(browser.text("#entry")).contains("mixed line ends");
  }

  @Test
  void doubleClickOnSaveSavesOnceAndTypingEndsTheMessage() throws Exception {
    edit("twice", "a");
    browser.type("textarea", "b");
    browser.doubleClick("Save");
    browser.awaitText(MESSAGE, "Saved.");
    browser.awaitQuiet();
    assertThat(browser.text(MESSAGE)).isEqualTo("Saved.");

    browser.type("textarea", "c");
    assertThat(browser.text(MESSAGE)).isEmpty();
    assertThat(stored("twice")).isEqualTo("ab");
  }

  @Test
  void writeInDoubtIsNotBlamedOnAnotherClient() throws Exception {
    edit("doubt", "a");
    browser.type("textarea", "b");
    browser.hold("PUT");
    browser.click("Save");
    browser.release(true);
    browser.awaitText(MESSAGE, "may or may not have been saved");

    browser.type("textarea", "c");
    save();

    assertThat(stored("doubt")).isEqualTo("abc");
  }

  @Test
  void textThatIsTypedDuringASlowSaveStays() throws Exception {
    edit("slow", "a");
    browser.type("textarea", "b");
    browser.hold("PUT");
    browser.click("Save");
    browser.awaitText(MESSAGE, "Saving");
    browser.click("Save");
    browser.type("textarea", "c");
    browser.release(false);

    browser.awaitText(MESSAGE, "is not saved yet");
    assertThat(browser.value()).isEqualTo("abc");
    assertThat(stored("slow")).isEqualTo("ab");
    save();
    assertThat(stored("slow")).isEqualTo("abc");
  }

  @Test
  void unsavedTextSurvivesOtherViewsAndEntries() throws Exception {
    put("other", "b");
    edit("draft", "a");
    browser.type("textarea", " draft");
    browser.click("Cluster");
    browser.awaitText("#summary", "Standalone");
    browser.click("Keys");
    browser.click("other");
    browser.awaitValue("b");
    assertThat(browser.text("#unsaved")).contains("Not saved: draft");

    browser.click("draft");
    browser.awaitValue("a draft");
    browser.click("Discard changes");
    browser.awaitValue("a");
  }

  @Test
  void keyThatABrowserCannotRequestOffersNoWrite() throws Exception {
    node.send(
        "POST",
        "/v1/keyspaces/dots/batch",
        "{\"writes\":[{\"put\":{\"key\":\"..\",\"value\":\"1\"}}]}",
        "Content-Type",
        "application/json");
    open("#keys/dots");
    browser.click("..");

    browser.awaitText(MESSAGE, "kv del");
    assertThat(browser.control("Delete")).isNull();
    assertThat(browser.control("Save")).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"JSON", "Text", "Hex"})
  void valueOfAMegabyteOpensQuickly(String form) throws Exception {
    byte[] value =
        switch (form) {
          case "JSON" ->
              IntStream.range(0, 30_000)
                  .mapToObj(i -> "{\"id\":%s,\"name\":\"item %s\"}".formatted(i, i))
                  .collect(Collectors.joining(",", "[", "]"))
                  .getBytes(UTF_8);
          case "Text" -> "A line of ordinary text, forty bytes.  \n".repeat(25_000).getBytes(UTF_8);
          default -> new byte[1_000_000];
        };
    if (form.equals("Hex")) {
      new SplittableRandom(1).nextBytes(value);
    }
    node.send("PUT", "/v1/keyspaces/large/entries/value", value);
    open("#keys/large");
    browser.awaitText("#entries", "KiB");

    long began = System.nanoTime();
    browser.click("value");
    browser.awaitText("#entry .facts", "version");
    browser.await("document.querySelector('textarea').scrollHeight > 10_000");

    Duration time = Duration.ofNanos(System.nanoTime() - began);
    System.out.println(form + " opened in " + time.toMillis() + " ms");
    // The bound leaves room for a busy machine.
    assertThat(time).isLessThan(Duration.ofSeconds(10));
    browser.click(form);
    // The browser would take seconds to lay out the indented array.
    assertThat(browser.eval("document.querySelector('[type=radio]:checked').value"))
        .isEqualTo(form.equals("JSON") ? "Text" : form);
    assertThat(browser.text("#entry").contains("too long to indent"))
        .isEqualTo(form.equals("JSON"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void keyThatIsCreatedAgainHasNoTextOfItsEarlierEditor(boolean typesAfterTheDeletion)
      throws Exception {
    put("elsewhere", "b");
    edit("phoenix", "old");
    browser.type("textarea", " text");
    browser.click("Delete");
    browser.click("Delete");
    browser.awaitText(MESSAGE, "Deleted.");
    if (typesAfterTheDeletion) {
      browser.type("textarea", "s");
    }
    create("phoenix", "new");
    browser.click("elsewhere");
    browser.awaitValue("b");
    assertThat(browser.text("#unsaved")).isEmpty();

    browser.click("phoenix");

    browser.awaitValue("new");
    assertThat(browser.text(MESSAGE)).isEmpty();
  }

  /** Opens an entry, and lets another client replace it just before the page checks its expiry. */
  private void replaceBeforeTheExpiry(String key, String typed) throws Exception {
    node.send("PUT", ENTRIES + key + "?ttl=1h", "old");
    open("#keys/default/" + key);
    browser.awaitValue("old");
    if (!typed.isEmpty()) {
      browser.type("textarea", typed);
    }
    node.send("PUT", ENTRIES + key + "?ttl=1h", "new");
    browser.eval("(now => window.Date.now = () => now() + 7_200_000)(window.Date.now), null");
  }

  @Test
  void entryThatIsReplacedBeforeItExpiresShowsTheNewValue() throws Exception {
    replaceBeforeTheExpiry("renewed", "");

    browser.awaitValue("new");
    assertThat(browser.text("#entry .left")).startsWith("expires in");
  }

  @Test
  void editedEntryThatIsReplacedBeforeItExpiresSaysSo() throws Exception {
    replaceBeforeTheExpiry("renewed", " text");

    browser.awaitText(MESSAGE, "Another client has changed this entry");
    assertThat(browser.value()).isEqualTo("old text");
    assertThat(browser.text("#entry .left")).isEmpty();
  }

  @Test
  void acknowledgedSaveIsSavedWithItsOwnExpiryAlthoughAnotherValueReplacesIt() throws Exception {
    edit("overtaken", "a");
    browser.type("textarea", "b");
    browser.hold("PUT");
    browser.click("Save");
    browser.awaitHeld();
    node.send("PUT", ENTRIES + "overtaken?ttl=1h", "c");
    browser.release(false);

    browser.awaitText(MESSAGE, "Saved.");
    assertThat(browser.text("#entry .left")).isEmpty();
  }

  @Test
  void refusalOfASaveScrollsIntoALowWindowBesideALongList() throws Exception {
    for (int i = 0; i < 50; i++) {
      node.send("PUT", "/v1/keyspaces/low/entries/row" + i, "1");
    }
    String key = "segment:".repeat(20);
    node.send("PUT", "/v1/keyspaces/low/entries/" + key, "one");
    browser.resizeWindow(1366, 640);
    try {
      open("#keys/low/" + key);
      browser.awaitValue("one");
      browser.awaitText("#entries", "row49");
      node.send("PUT", "/v1/keyspaces/low/entries/" + key, "two");

      // Enter in this field saves, and unlike a click on Save moves neither the focus nor the page.
      browser.fill("[name=ttl]", "1h");
      browser.press(Keys.ENTER);

      browser.awaitText(MESSAGE, "Your changes were not saved");
      assertThat(
              browser.is(
                  """
                  (box => document.elementFromPoint(box.left + 8, box.bottom - 2)?.innerText === 'Overwrite')(
                    arguments[0].getBoundingClientRect())\
                  """,
                  browser.control("Overwrite")))
          .isTrue();
    } finally {
      browser.resizeWindow(1440, 900);
    }
  }

  @Test
  void overwriteOfAnEntryThatWasAbsentDoesNotKeepTheOtherClientsExpiry() throws Exception {
    open("#keys/default/contested");
    browser.awaitText(MESSAGE, "does not exist");
    browser.type("textarea", "mine");
    node.send("PUT", ENTRIES + "contested?ttl=1h", "theirs");

    browser.click("Save");
    browser.click("Overwrite");
    browser.awaitText(MESSAGE, "Saved.");

    assertThat(stored("contested")).isEqualTo("mine");
    assertThat(node.get(ENTRIES + "contested").headers().firstValue("Quoin-Expires")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"Save", "Text"})
  void complaintAboutHexEndsWithTheCorrection(String control) throws Exception {
    edit("digits", "a");
    browser.click("Hex");
    browser.type("textarea", " 6");
    browser.click(control);
    browser.awaitText(MESSAGE, "Invalid hexadecimal value");

    browser.type("textarea", "2");

    assertThat(browser.text(MESSAGE)).isEmpty();
    save();
    assertThat(stored("digits")).isEqualTo("ab");
  }

  @Test
  void clickOnTheOpenKeyReadsItAgain() throws Exception {
    edit("again", "one");
    browser.awaitText("#entries", "again");
    put("again", "two");

    browser.click("again");

    browser.awaitValue("two");
  }

  @Test
  void keyboardMovesFromARowToItsEditorAndBack() throws Exception {
    for (String key : List.of("one", "two")) {
      node.send("PUT", "/v1/keyspaces/keyboard/entries/" + key, "1");
    }
    open("#keys/keyboard");
    browser.awaitText("#entries", "two");

    browser.type("#entries a", Keys.ENTER);
    browser.awaitValue("1");
    browser.press(Keys.TAB);
    assertThat(browser.is("document.activeElement.closest('#entry') !== null")).isTrue();

    browser.press(Keys.ESCAPE);
    assertThat(browser.eval("document.activeElement.closest('#entries a')?.innerText"))
        .isEqualTo("one");
  }
}
