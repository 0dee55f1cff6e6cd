package dev.quoin.kv.storage.mmap.log;

import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.spi.log.PhysicalLogFactory;
import dev.quoin.kv.spi.runtime.Platform;
import java.nio.file.Path;

/** Opens {@link MmapLog}s with the defaults of {@link MmapLogOptions}. */
public final class MmapLogFactory implements PhysicalLogFactory {
  /** Creates a factory. Also called by {@link java.util.ServiceLoader}. */
  public MmapLogFactory() {}

  @Override
  public PhysicalLog open(Path directory, Platform platform) {
    return MmapLog.open(MmapLogOptions.at(directory).withPlatform(platform));
  }
}
