package dev.quoin.kv.http;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quoin.kv.tck.Awaits;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * A headless Chromium with one page, controlled through the DevTools protocol. It resolves only
 * local host names.
 */
final class Browser implements AutoCloseable {
  private static final List<String> NAMES =
      List.of("chromium", "chromium-browser", "google-chrome", "google-chrome-stable", "chrome");

  /** A host name that the browser resolves to the loopback address. */
  static final String NAME = "quoin.example";

  private final Process process;
  private final WebSocket page;
  private final MessageListener listener;
  private final AtomicInteger calls = new AtomicInteger();

  private Browser(Process process, WebSocket page, MessageListener listener) {
    this.process = process;
    this.page = page;
    this.listener = listener;
  }

  /** Reassembles DevTools messages, completes pending calls and collects page errors. */
  private static final class MessageListener implements WebSocket.Listener {
    final Map<Integer, CompletableFuture<JsonNode>> waiting = new ConcurrentHashMap<>();
    final List<String> errors = new CopyOnWriteArrayList<>();
    private final StringBuilder message = new StringBuilder();

    @Override
    public CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean last) {
      message.append(part);
      if (last) {
        try {
          handle(WebNode.JSON.readTree(message.toString()));
        } catch (IOException e) {
          errors.add(e.toString());
        }
        message.setLength(0);
      }
      socket.request(1);
      return null;
    }

    private void handle(JsonNode json) {
      if (json.has("id")) {
        waiting.remove(json.get("id").asInt()).complete(json);
        return;
      }
      JsonNode entry = json.at("/params/entry");
      boolean isError =
          switch (json.get("method").asText()) {
            case "Runtime.exceptionThrown" -> true;
            case "Runtime.consoleAPICalled" -> json.at("/params/type").asText().equals("error");
            // An HTTP error response is not a page error.
            case "Log.entryAdded" ->
                entry.get("level").asText().equals("error")
                    && !entry.get("source").asText().equals("network");
            default -> false;
          };
      if (isError) {
        errors.add(json.toString());
      }
    }
  }

  /** Returns the first Chromium or Chrome on the PATH. */
  static Optional<Path> find() {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .flatMap(directory -> NAMES.stream().map(name -> Path.of(directory, name)))
        .filter(Files::isExecutable)
        .findFirst();
  }

  /**
   * Starts the browser.
   *
   * @param profile an empty directory
   */
  static Browser start(Path program, Path profile) throws Exception {
    List<String> command = new ArrayList<>(List.of(program.toString(), "--headless"));
    command.addAll(List.of("--disable-gpu", "--disable-quic", "--no-first-run"));
    command.addAll(List.of("--disable-background-networking", "--disable-component-update"));
    command.addAll(List.of("--disable-sync", "--disable-dev-shm-usage", "--hide-scrollbars"));
    command.add(
        "--host-resolver-rules=MAP "
            + NAME
            + " 127.0.0.1, MAP * ~NOTFOUND , EXCLUDE localhost, EXCLUDE 127.0.0.1");
    command.addAll(List.of("--user-data-dir=" + profile, "--remote-debugging-port=0"));
    if (System.getProperty("user.name").equals("root")) {
      command.add("--no-sandbox");
    }
    command.add("about:blank");
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    try {
      HttpClient client = HttpClient.newHttpClient();
      URI pages = URI.create("http://" + address(process.inputReader()) + "/json/list");
      String found =
          client
              .send(HttpRequest.newBuilder(pages).build(), HttpResponse.BodyHandlers.ofString())
              .body();
      URI page = URI.create(WebNode.JSON.readTree(found).at("/0/webSocketDebuggerUrl").asText());
      MessageListener listener = new MessageListener();
      WebSocket socket = client.newWebSocketBuilder().buildAsync(page, listener).join();
      Browser browser = new Browser(process, socket, listener);
      for (String domain : List.of("Page", "Runtime", "Log")) {
        browser.call(domain + ".enable", Map.of());
      }
      return browser;
    } catch (Exception | Error e) {
      process.destroyForcibly();
      throw e;
    }
  }

  /** Returns the DevTools host and port, which the browser prints at startup. */
  private static String address(BufferedReader output) throws IOException {
    List<String> lines = new ArrayList<>();
    for (String line = output.readLine(); line != null; line = output.readLine()) {
      lines.add(line);
      if (line.startsWith("DevTools listening on ")) {
        // Later output is not read, and is too small to fill the pipe.
        return URI.create(line.substring(line.indexOf("ws://"))).getAuthority();
      }
    }
    throw new IOException("the browser exited: " + lines);
  }

  /** Calls a DevTools method and returns its result. */
  JsonNode call(String method, Map<String, ?> parameters) throws Exception {
    int id = calls.incrementAndGet();
    CompletableFuture<JsonNode> answer = new CompletableFuture<>();
    listener.waiting.put(id, answer);
    page.sendText(
            WebNode.JSON.writeValueAsString(
                Map.of("id", id, "method", method, "params", parameters)),
            true)
        .join();
    JsonNode json = answer.get(20, TimeUnit.SECONDS);
    if (json.has("error")) {
      throw new IllegalArgumentException(method + ": " + json.get("error"));
    }
    return json.get("result");
  }

  void open(String url) throws Exception {
    call("Page.navigate", Map.of("url", url));
  }

  /** Returns the value of an expression in the page. */
  JsonNode eval(String script) throws Exception {
    JsonNode json =
        call(
            "Runtime.evaluate",
            Map.of("expression", script, "returnByValue", true, "awaitPromise", true));
    if (json.has("exceptionDetails")) {
      throw new IllegalArgumentException(script + ": " + json.get("exceptionDetails"));
    }
    return json.at("/result/value");
  }

  /** Returns the visible text of an element, or an empty string if it does not exist. */
  String text(String selector) throws Exception {
    return eval("(" + element(selector) + ")?.innerText ?? ''").asText();
  }

  void awaitText(String selector, String part) throws Exception {
    Awaits.until(selector + " to contain: " + part, () -> text(selector).contains(part));
  }

  private static String element(String selector) throws Exception {
    return "document.querySelector(" + WebNode.JSON.writeValueAsString(selector) + ")";
  }

  /** Clicks the button, link or label with this text. */
  void click(String text) throws Exception {
    clickOn(
        "Array.from(document.querySelectorAll('button, a, label, summary'))"
            + ".find(each => each.checkVisibility() && each.innerText.trim() === "
            + WebNode.JSON.writeValueAsString(text)
            + ")");
  }

  /** Clicks a field and replaces its content. */
  void fill(String selector, String text) throws Exception {
    clickOn(element(selector));
    eval(element(selector) + ".select()");
    call("Input.insertText", Map.of("text", text));
  }

  /** Clicks the centre of an element once it is visible and enabled. */
  private void clickOn(String element) throws Exception {
    Awaits.until(
        element + " to be clickable",
        () ->
            eval("(each => each?.checkVisibility() && !each.disabled)(" + element + ")")
                .asBoolean());
    JsonNode at =
        eval(
            """
            (() => {
              const element = %s;
              element.scrollIntoView({block: 'center'});
              const box = element.getBoundingClientRect();
              return [box.x + box.width / 2, box.y + box.height / 2];
            })()
            """
                .formatted(element));
    for (String type : List.of("mousePressed", "mouseReleased")) {
      call(
          "Input.dispatchMouseEvent",
          Map.of("type", type, "x", at.get(0), "y", at.get(1), "button", "left", "clickCount", 1));
    }
  }

  /** Presses a non-character key. */
  void press(String key, int code) throws Exception {
    for (String type : List.of("rawKeyDown", "keyUp")) {
      call(
          "Input.dispatchKeyEvent",
          Map.of("type", type, "key", key, "code", key, "windowsVirtualKeyCode", code));
    }
  }

  /** Emulates a screen size and colour scheme. */
  void resize(int width, int height, boolean isDark) throws Exception {
    call(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", width < 600));
    Map<String, String> scheme =
        Map.of("name", "prefers-color-scheme", "value", isDark ? "dark" : "light");
    call("Emulation.setEmulatedMedia", Map.of("features", List.of(scheme)));
  }

  void screenshot(Path file) throws Exception {
    String data = call("Page.captureScreenshot", Map.of("format", "png")).get("data").asText();
    Files.write(file, Base64.getDecoder().decode(data));
  }

  /** Returns the script and console errors so far. */
  List<String> errors() {
    return List.copyOf(listener.errors);
  }

  @Override
  public void close() throws Exception {
    page.abort();
    List<ProcessHandle> all = process.descendants().toList();
    process.destroy();
    if (!process.waitFor(10, TimeUnit.SECONDS)) {
      process.destroyForcibly().waitFor();
    }
    // Child processes may still write to the profile directory, which the test deletes.
    all.forEach(each -> each.onExit().join());
  }
}
