package dev.quoin.kv.tck;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.reference.ReferenceEngine;
import dev.quoin.kv.tck.reference.ReferenceEngineFactory;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * An engine with one defect.
 *
 * @param defect a description of the defect
 * @param suite the suite that contains the test
 * @param test the name of the test that must fail
 * @param factory the factory that opens the engine
 */
record Mutant(String defect, Class<?> suite, String test, StorageEngineFactory factory) {
  /** Opens the engine of a mutant. */
  interface Opener {
    StorageEngine open(
        Path directory, Platform platform, StorageListener listener, Map<String, String> settings);
  }

  /** Returns a mutant that wraps the opened reference engine. */
  static Mutant of(
      String defect, Class<?> suite, String test, UnaryOperator<StorageEngine> change) {
    return opening(
        defect,
        suite,
        test,
        (directory, platform, listener, settings) ->
            change.apply(reference().open(directory, platform, listener, settings)));
  }

  /** Returns a mutant whose defect is in opening the engine. */
  static Mutant opening(String defect, Class<?> suite, String test, Opener opener) {
    return new Mutant(defect, suite, test, new MutantFactory(opener));
  }

  static StorageEngineFactory reference() {
    return new ReferenceEngineFactory();
  }

  @Override
  public String toString() {
    return defect;
  }

  private record MutantFactory(Opener opener) implements StorageEngineFactory {
    @Override
    public String name() {
      return ReferenceEngine.NAME;
    }

    @Override
    public StorageEngine open(
        Path directory, Platform platform, StorageListener listener, Map<String, String> settings) {
      return opener.open(directory, platform, listener, settings);
    }
  }
}
