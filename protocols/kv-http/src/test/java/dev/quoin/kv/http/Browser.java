package dev.quoin.kv.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.kv.tck.Awaits;
import java.io.File;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.openqa.selenium.By;
import org.openqa.selenium.Dimension;
import org.openqa.selenium.Keys;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.firefox.FirefoxDriver;
import org.openqa.selenium.firefox.FirefoxOptions;
import org.openqa.selenium.firefox.GeckoDriverService;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.remote.RemoteWebDriver;

/** A headless browser with one page, driven by Selenium. It reaches only this machine. */
final class Browser implements AutoCloseable {
  /** A host name that the browser resolves to the loopback address. */
  static final String NAME = "quoin.example";

  private final RemoteWebDriver driver;
  private final List<Object> errors = new ArrayList<>();

  private Browser(RemoteWebDriver driver) {
    this.driver = driver;
  }

  static Browser chromium() {
    ChromeOptions options = new ChromeOptions().setBinary(program("chromium"));
    options.addArguments(
        "--headless",
        "--disable-gpu",
        "--disable-quic",
        "--disable-component-update",
        "--disable-dev-shm-usage",
        "--hide-scrollbars",
        "--window-size=1440,900",
        "--host-resolver-rules=MAP "
            + NAME
            + " 127.0.0.1, MAP * ~NOTFOUND , EXCLUDE localhost, EXCLUDE 127.0.0.1");
    if (System.getProperty("user.name").equals("root")) {
      options.addArguments("--no-sandbox");
    }
    return new Browser(
        new ChromeDriver(
            new ChromeDriverService.Builder()
                .usingDriverExecutable(program("chromedriver"))
                .build(),
            options));
  }

  static Browser firefox() {
    FirefoxOptions options = new FirefoxOptions().setBinary(program("firefox-esr").toPath());
    options
        .addArguments("-headless", "-width=1440", "-height=900")
        .addPreference("network.dns.forceResolve", "127.0.0.1");
    return new Browser(
        new FirefoxDriver(
            new GeckoDriverService.Builder().usingDriverExecutable(program("geckodriver")).build(),
            options));
  }

  private static File program(String name) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .map(directory -> new File(directory, name))
        .filter(File::canExecute)
        .findFirst()
        .orElseThrow(() -> new AssertionError(name + " is missing; run .ci/install " + name));
  }

  /** Loads the console of a node, as in a new tab. */
  void open(String host, WebNode node, String view) throws Exception {
    open("http://" + host + ":" + node.port() + "/console" + view);
  }

  /** Loads an address that leads to the console, as in a new tab. */
  void open(String address) throws Exception {
    leave();
    driver.get(address);
    intercept();
  }

  void reload() throws Exception {
    driver.navigate().refresh();
    intercept();
  }

  /** Leaves the page, and returns the script errors since the last call. */
  List<Object> takeErrors() {
    leave();
    List<Object> all = List.copyOf(errors);
    errors.clear();
    return all;
  }

  private void leave() {
    errors.addAll(
        (List<?>)
            Objects.requireNonNull(
                eval("window.network ? (sessionStorage.clear(), network.errors) : []")));
    driver.get("about:blank");
  }

  private void intercept() throws Exception {
    try (InputStream script = Browser.class.getResourceAsStream("network.js")) {
      driver.executeScript(new String(Objects.requireNonNull(script).readAllBytes(), UTF_8));
    }
  }

  /** Delays the responses to the requests whose method and path match a regular expression. */
  void hold(String requests) {
    eval("network.holding = arguments[0]", requests);
  }

  /** Waits until the node has answered a request whose response is delayed. */
  void awaitHeld() throws Exception {
    await("network.held.length > 0");
  }

  /** Delivers or loses the delayed responses, and delays no further ones. */
  void release(boolean areLost) throws Exception {
    awaitHeld();
    eval(
        "network.holding = null, network.held.splice(0).forEach(resolve => resolve(arguments[0]))",
        areLost);
  }

  /** Waits until every request has been answered or is delayed. */
  void awaitQuiet() throws Exception {
    await("network.inFlight === network.held.length");
  }

  /** Returns the value of an expression in the page. */
  @Nullable Object eval(String expression, Object... arguments) {
    return driver.executeScript("return (" + expression + ")", arguments);
  }

  boolean is(String condition, Object... arguments) {
    return Boolean.TRUE.equals(eval(condition, arguments));
  }

  void await(String condition, Object... arguments) throws Exception {
    Awaits.until(condition + " " + List.of(arguments), () -> is(condition, arguments));
  }

  /** Returns the text of an element, or an empty string if it does not exist. */
  String text(String selector) {
    return String.valueOf(eval("document.querySelector(arguments[0])?.innerText ?? ''", selector));
  }

  void awaitText(String selector, String part) throws Exception {
    Awaits.until(selector + " to contain: " + part, () -> text(selector).contains(part));
  }

  /** Returns the content of the editor's text area. */
  String value() {
    return String.valueOf(eval("document.querySelector('textarea')?.value"));
  }

  void awaitValue(String value) throws Exception {
    await("document.querySelector('textarea')?.value === arguments[0]", value);
  }

  /** Returns the visible and enabled button, link or label with this text, or null. */
  @Nullable WebElement control(String text) {
    return (WebElement)
        eval(
            """
            Array.from((document.querySelector('dialog') ?? document).querySelectorAll('button, a, label, summary'))
              .find(each => each.checkVisibility() && !each.matches(':disabled, .pager [aria-disabled=true]')
                && each.innerText.trim() === arguments[0])\
            """,
            text);
  }

  /** Clicks a control once it is there. The page may draw it again in between. */
  void click(String text) throws Exception {
    Awaits.until(text + " to be clickable", () -> tryClick(text));
  }

  boolean tryClick(String text) {
    try {
      WebElement control = control(text);
      if (control != null) {
        // The next click must not count as the second of a double click.
        eval("arguments[0].focus(), arguments[0].click()", control);
      }
      return control != null;
    } catch (StaleElementReferenceException redrawn) {
      return false;
    }
  }

  /** Double-clicks with the mouse, with a pause in which a quick response arrives. */
  void doubleClick(String text) throws Exception {
    Awaits.until(text + " to be clickable", () -> control(text) != null);
    WebElement control = Objects.requireNonNull(control(text));
    eval("arguments[0].scrollIntoView({block: 'center'})", control);
    new Actions(driver).click(control).pause(100).click().perform();
  }

  /** Rests the pointer on the middle of an element. */
  void hover(String selector) {
    new Actions(driver).moveToElement(driver.findElement(By.cssSelector(selector))).perform();
  }

  /** Types over the content of a field. */
  void fill(String selector, String text) throws Exception {
    type(selector, Keys.chord(Keys.CONTROL, "a"));
    press(Keys.DELETE);
    type(selector, text);
  }

  /** Types at the end of a field, once it is there. */
  void type(String selector, CharSequence keys) throws Exception {
    await(
        "(field => field?.checkVisibility() && !field.disabled)(document.querySelector(arguments[0]))",
        selector);
    driver.findElement(By.cssSelector(selector)).sendKeys(keys);
  }

  void press(Keys key) {
    new Actions(driver).sendKeys(key).perform();
  }

  void resizeWindow(int width, int height) {
    driver.manage().window().setSize(new Dimension(width, height));
  }

  /** Emulates a screen size and color scheme in Chromium. */
  void resize(int width, int height, boolean isDark) {
    ChromeDriver chromium = (ChromeDriver) driver;
    chromium.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", width < 600));
    chromium.executeCdpCommand(
        "Emulation.setEmulatedMedia",
        Map.of(
            "features",
            List.of(Map.of("name", "prefers-color-scheme", "value", isDark ? "dark" : "light"))));
  }

  @Override
  public void close() {
    driver.quit();
  }
}
