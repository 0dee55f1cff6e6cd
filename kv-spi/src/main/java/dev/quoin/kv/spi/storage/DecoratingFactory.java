package dev.quoin.kv.spi.storage;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Implements {@link StorageEngineFactory#decorate}. */
@Internal
public record DecoratingFactory(
    StorageEngineFactory factory, UnaryOperator<StorageEngine> decorator)
    implements StorageEngineFactory {
  @Override
  public String name() {
    return factory.name();
  }

  @Override
  public StorageEngine open(
      Path directory, Platform platform, StorageListener listener, Map<String, String> settings) {
    return decorated(factory.open(directory, platform, listener, settings));
  }

  @Override
  public StorageEngine openDamaged(
      Path directory, Platform platform, Map<String, String> settings, Consumer<Damage> findings) {
    return decorated(factory.openDamaged(directory, platform, settings, findings));
  }

  private StorageEngine decorated(StorageEngine engine) {
    try {
      return Objects.requireNonNull(decorator.apply(engine), "the decorator's result");
    } catch (RuntimeException | Error e) {
      engine.close();
      throw e;
    }
  }

  @Override
  public Optional<Path> defaultDirectory() {
    return factory.defaultDirectory();
  }

  @Override
  public boolean holdsLongKeys() {
    return factory.holdsLongKeys();
  }

  @Override
  public void checkSettings(Map<String, String> settings) {
    factory.checkSettings(settings);
  }

  @Override
  public boolean recognizes(FileStore files, Path directory) {
    return factory.recognizes(files, directory);
  }
}
