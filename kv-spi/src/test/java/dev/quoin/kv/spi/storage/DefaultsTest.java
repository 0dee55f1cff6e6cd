package dev.quoin.kv.spi.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the default methods of the storage interfaces. */
class DefaultsTest {
  private final List<Object> heads = new ArrayList<>();

  private <T> T recording(Class<T> type) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.isDefault()) {
            return InvocationHandler.invokeDefault(proxy, method, arguments);
          }
          heads.add(arguments[2]);
          return null;
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  @Test
  void defaultPutMethodPassesAnEmptyValueHeaderToTheOverloadThatTakesOne() {
    Table table = () -> "t";
    Bytes key = Bytes.utf8("k");
    recording(StorageEngine.class).put(table, key, key, Durability.NONE);
    recording(WriteBatch.class).put(table, key, key);
    assertThat(heads).containsExactly(Bytes.EMPTY, Bytes.EMPTY);
    assertThat(table.name()).isEqualTo("t");
  }

  @Test
  void defaultMethodsOfStorageListenerDoNothing() {
    List<String> hints = new ArrayList<>();
    StorageListener listener =
        new StorageListener() {
          @Override
          public void hint(String message) {
            hints.add(message);
          }
        };
    for (StorageListener each : List.of(StorageListener.NONE, listener)) {
      each.synced(1, 2);
      each.compactionStarted(3);
      each.compactionEnded(1, 2, 3);
      each.stalled(4);
      each.damaged("file 7");
      each.tailCut("file", 5);
      each.indexMemoryLow(1, 2);
      each.backgroundFailed(new IllegalStateException());
      each.deviceFailed(Path.of("d"), KvException.notApplied(ErrorCode.IO_ERROR, "failed"));
      each.hint("one");
    }
    assertThat(hints).containsExactly("one");
  }
}
