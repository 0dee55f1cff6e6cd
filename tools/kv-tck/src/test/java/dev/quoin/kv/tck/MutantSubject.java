package dev.quoin.kv.tck;

import dev.quoin.kv.spi.storage.StorageEngineFactory;

/** The storage kit, applied to the current mutant. Run only by {@link MutantsTest}. */
final class MutantSubject extends StorageEngineTck {
  static volatile StorageEngineFactory current = Mutant.reference();

  @Override
  protected StorageEngineFactory factory() {
    return current;
  }
}
