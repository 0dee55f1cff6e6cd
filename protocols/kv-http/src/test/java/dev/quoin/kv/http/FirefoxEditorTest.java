package dev.quoin.kv.http;

final class FirefoxEditorTest extends ConsoleEditorSuite {
  @Override
  Browser startBrowser() {
    return Browser.firefox();
  }
}
