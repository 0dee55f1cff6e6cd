package dev.quoin.kv.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.tck.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/**
 * Clicks and types at random, beside outside writes, while responses are delayed, reordered and
 * lost. The store may change only to a text that was on the screen, under its key, when the user
 * chose to save it. When the page says "Saved.", the screen has the last text that it stored there.
 */
final class ConsoleWalkTest extends ConsoleFixture {
  private static final List<String> KEYS = List.of("a", "b", "c");
  private static final List<String> CONTROLS =
      List.of(
          "a",
          "b",
          "c",
          "Save",
          "Save",
          "Save",
          "Save",
          "Overwrite",
          "Overwrite",
          "Reload",
          "Retry",
          "Delete",
          "New entry",
          "Refresh",
          "Discard changes",
          "Cluster",
          "Keys");

  private final SplittableRandom random =
      new SplittableRandom(Seeds.next("a walk through the console"));
  private final List<String> steps = new ArrayList<>();

  /** For each key: its version after the last step, and what the page has last stored. */
  private final Map<String, String> versions = new HashMap<>();

  private final Map<String, @Nullable String> writtenByPage = new HashMap<>();

  /** For each key, the texts that the user has asked to save, with null for a deletion. */
  private final Map<String, List<@Nullable String>> requested = new HashMap<>();

  private int confirmations;

  @Test
  void storeHoldsWhatThePageSaysThatItSaved() throws Exception {
    for (String key : KEYS) {
      requested.put(key, new ArrayList<>());
      writeFromOutside(key, "first " + key);
    }
    open("#keys/default/a");
    browser.awaitText("#entries", "first c");
    for (int step = 0; step < Seeds.rounds(1_000); step++) {
      act();
      browser.awaitQuiet();
      check();
    }
    assertThat(confirmations).isPositive();
  }

  private void act() throws Exception {
    String key = KEYS.get(random.nextInt(KEYS.size()));
    int choice = random.nextInt(20);
    if (choice < 9) {
      click(CONTROLS.get(random.nextInt(CONTROLS.size())), key);
    } else if (choice < 13) {
      type();
    } else if (choice < 17) {
      steps.add("release");
      browser.eval(
          "network.release(arguments[0] % network.held.length, arguments[1])",
          random.nextInt(100), random.nextInt(6) == 0);
    } else if (choice < 19) {
      String held =
          List.of("PUT|DELETE", "entries/", "v1/keyspaces", "nothing", "nothing")
              .get(random.nextInt(5));
      steps.add("hold " + held);
      browser.hold(held);
    } else {
      writeFromOutside(key, random.nextInt(4) == 0 ? null : "outside " + steps.size());
    }
  }

  private void click(String control, String newKey) throws Exception {
    if (browser.control(control) == null) {
      return;
    }
    steps.add(control);
    if (browser.is(
        "(name => name?.checkVisibility() && !name.readOnly)(document.querySelector('[name=key]'))")) {
      browser.fill("[name=key]", newKey);
    }
    if (control.equals("Save") || control.equals("Overwrite") || control.equals("Delete")) {
      requested.get(keyOnScreen()).add(control.equals("Delete") ? null : browser.value());
    }
    browser.tryClick(control);
    if (control.equals("Delete")) {
      browser.click("Delete");
      browser.await("!document.querySelector('dialog')");
    }
    // A new address takes effect in a later task.
    browser.eval("new Promise(resolve => setTimeout(resolve))");
  }

  private String keyOnScreen() {
    return String.valueOf(
        browser.eval(
            "document.querySelector('[name=key]')?.value ?? document.querySelector('#entry h2').textContent"));
  }

  private void type() throws Exception {
    if (browser.is("document.querySelector('textarea')?.checkVisibility()")) {
      String text = browser.value() + "," + steps.size();
      steps.add("type");
      browser.type("textarea", Keys.chord(Keys.CONTROL, Keys.END) + "," + (steps.size() - 1));
      assertThat(browser.value()).as("%s", steps).isEqualTo(text);
    }
  }

  private void writeFromOutside(String key, @Nullable String value) throws Exception {
    steps.add("outside " + key);
    node.send(value == null ? "DELETE" : "PUT", ENTRIES + key, value == null ? "" : value);
    versions.put(key, version(key));
  }

  private String version(String key) throws Exception {
    return node.get(ENTRIES + key).headers().firstValue("ETag").orElse("absent");
  }

  private void check() throws Exception {
    for (String key : KEYS) {
      String version = version(key);
      if (!version.equals(versions.put(key, version))) {
        String now = stored(key);
        assertThat(requested.get(key)).as("key %s after %s", key, steps).contains(now);
        writtenByPage.put(key, now);
      }
    }
    if (browser.text(MESSAGE).equals("Saved.") && browser.control("Save") != null) {
      confirmations++;
      String key = keyOnScreen();
      assertThat(browser.value())
          .as("key %s after %s", key, steps)
          .isEqualTo(writtenByPage.get(key));
    }
  }
}
