package dev.quoin.kv.bench.torture;

import dev.quoin.kv.Kv;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.aging.Steps;
import dev.quoin.kv.tck.aging.StoreHost;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.TreeMap;
import picocli.CommandLine;

/** The child process of {@code kv torture --aging}: an embedded store with default settings. */
final class AgingMain extends StoreHost {
  private final StorageEngineFactory engine;
  private final AgingOptions options;

  private AgingMain(StorageEngineFactory engine, AgingOptions options) {
    this.engine = engine;
    this.options = options;
  }

  /** Takes the engine, the store's directory, and the {@link AgingOptions}. */
  public static void main(String[] arguments) {
    AgingOptions options =
        CommandLine.populateCommand(
            new AgingOptions(), Arrays.copyOfRange(arguments, 2, arguments.length));
    new AgingMain(Objects.requireNonNull(engines().get(arguments[0])), options)
        .serve(Path.of(arguments[1]), options.shape(), new Steps(options.threads(), () -> {}));
  }

  static Map<String, StorageEngineFactory> engines() {
    Map<String, StorageEngineFactory> engines = new TreeMap<>();
    ServiceLoader.load(StorageEngineFactory.class).forEach(each -> engines.put(each.name(), each));
    return engines;
  }

  @Override
  protected Kv open(Path directory, int crashes, long steps) {
    return EmbeddedKv.open(
        engine.open(directory, Platform.system(), StorageListener.logging(), Map.of()),
        EmbeddedOptions.defaults().durability(Durability.BUFFERED));
  }

  @Override
  protected void pause() throws InterruptedException {
    Thread.sleep(options.pauseMillis);
  }
}
