package dev.quoin.kv.tck;

import dev.quoin.kv.spi.storage.StorageEngineFactory;

/** The crash kit, applied to {@link WriteBufferingFactory}. Run only by {@link MutantsTest}. */
final class CrashMutantSubject extends CrashTck {
  @Override
  protected StorageEngineFactory factory() {
    return new WriteBufferingFactory();
  }
}
