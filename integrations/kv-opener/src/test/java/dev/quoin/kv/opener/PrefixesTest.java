package dev.quoin.kv.opener;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PrefixesTest {
  @Test
  void aLargePrefixIsDeletedInSmallCallsThatSpareItsNeighbors(@TempDir Path directory) {
    try (Kv kv = new StoreOpener(name -> null).embed(directory, Map.of(), null).kv()) {
      Keyspace keyspace = kv.keyspace("cache");
      for (int i = 0; i < 90; i++) {
        Batch.Builder batch = Batch.builder();
        for (int j = 0; j < 100; j++) {
          batch.put(utf8("b" + i + ":" + j), Bytes.EMPTY);
        }
        keyspace.batch(batch.put(utf8("a"), Bytes.EMPTY).put(utf8("c"), Bytes.EMPTY).build());
      }
      List<Long> steps = new ArrayList<>();
      Keyspace recording =
          (Keyspace)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(),
                  new Class<?>[] {Keyspace.class},
                  (proxy, method, arguments) -> {
                    Object result = method.invoke(keyspace, arguments);
                    if (method.getName().equals("deleteRange")) {
                      steps.add((Long) result);
                    }
                    return result;
                  });
      assertThat(Prefixes.delete(recording, utf8("b"))).isEqualTo(9_000);
      assertThat(steps).isNotEmpty().allMatch(deleted -> deleted <= 2_000);
      assertThat(keyspace.count(KeyRange.all())).isEqualTo(2);
    }
  }
}
