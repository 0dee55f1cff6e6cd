package dev.quoin.kv.simulation.search;

import dev.quoin.kv.Kv;
import dev.quoin.kv.backup.Backup;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import java.nio.file.Path;

/** An embedded store. */
final class EmbeddedStack extends LocalStack {
  private EmbeddedKv kv;

  EmbeddedStack(StorageEngineFactory engine, Path parent) {
    super(engine, parent);
    start();
  }

  @Override
  void start() {
    kv =
        EmbeddedKv.open(
            storage.open(data()),
            EmbeddedOptions.defaults().timeout(TIMEOUT).platform(time.platform()));
  }

  @Override
  void stop() {
    kv.close();
  }

  @Override
  void backUp(Backups backups) {
    Backup.of(kv).to(backups);
  }

  @Override
  public Kv kv() {
    return kv;
  }

  @Override
  public void compact() {
    kv.compact();
  }
}
