package dev.quoin.kv.tck.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how an engine extracts its native library into {@code java.io.tmpdir}. */
public abstract class NativeLibrarySuite {
  @TempDir Path dir;

  /** Returns the factory of the engine under test. */
  protected abstract StorageEngineFactory factory();

  @Test
  void haltedProcessLeavesNoExtractedNativeLibraryBehind() throws Exception {
    Path temporary = Files.createDirectory(dir.resolve("tmp"));
    assertThat(openAndHalt(temporary)).isEqualTo("opened");
    assertThat(temporary).isEmptyDirectory();
  }

  @Test
  void openFailsAndNamesTheTempDirectoryWhenExtractionFails() throws Exception {
    assertThat(openAndHalt(dir.resolve("missing")))
        .startsWith("UNSUPPORTED")
        .contains("java.io.tmpdir", dir.resolve("missing").toString());
  }

  private String openAndHalt(Path temporary) throws Exception {
    Path result = dir.resolve("result");
    new TestJvm(
            List.of("-Djava.io.tmpdir=" + temporary),
            Child.class,
            factory().getClass().getName(),
            dir.resolve("data"),
            result)
        .run(0);
    return Files.readString(result);
  }

  /** Opens a store, writes the result to a file, and halts without running shutdown hooks. */
  static final class Child {
    private Child() {}

    public static void main(String[] args) throws Exception {
      StorageEngineFactory factory =
          Class.forName(args[0])
              .asSubclass(StorageEngineFactory.class)
              .getConstructor()
              .newInstance();
      String result = "opened";
      try {
        factory.open(Path.of(args[1]), Platform.system(), StorageListener.NONE, Map.of());
      } catch (KvException e) {
        result = e.code() + " " + e.getMessage();
      }
      Files.writeString(Path.of(args[2]), result);
      Runtime.getRuntime().halt(0);
    }
  }
}
