package dev.quoin.kv.bench.ycsb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Vector;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import site.ycsb.ByteIterator;
import site.ycsb.DBException;
import site.ycsb.Status;
import site.ycsb.StringByteIterator;

class QuoinBindingTest {
  @TempDir Path directory;
  private final List<QuoinBinding> opened = new ArrayList<>();

  private QuoinBinding open() throws DBException {
    QuoinBinding binding = new QuoinBinding();
    binding.getProperties().setProperty(QuoinBinding.DATA, directory.toString());
    binding.init();
    opened.add(binding);
    return binding;
  }

  @AfterEach
  void close() {
    opened.forEach(QuoinBinding::cleanup);
  }

  private static Map<String, ByteIterator> field(String name, String value) {
    return Map.of(name, new StringByteIterator(value));
  }

  @Test
  void concurrentUpdatesOfOneRecordKeepAllFields() throws DBException {
    QuoinBinding binding = open();
    binding.insert("t", "k", field("first", "1"));
    List<CompletableFuture<?>> threads = new ArrayList<>();
    for (String name : List.of("a", "b", "c")) {
      QuoinBinding writer = open();
      threads.add(
          CompletableFuture.runAsync(() ->
              IntStream.range(0, 200).forEach(i -> writer.update("t", "k", field(name + i, "v")))));
    }
    threads.forEach(CompletableFuture::join);
    Map<String, ByteIterator> record = new HashMap<>();
    assertThat(binding.read("t", "k", null, record)).isEqualTo(Status.OK);
    assertThat(StringByteIterator.getStringMap(record)).hasSize(601).containsEntry("first", "1");
  }

  @Test
  @SuppressWarnings("JdkObsolete") // YCSB's interface asks for a Vector
  void ycsbScanReturnsTheRequestedFieldsOfRecordsFromTheStartKey() throws DBException {
    QuoinBinding binding = open();
    for (String key : List.of("e", "d", "c", "b", "a")) {
      binding.insert("t", key, field("name", key));
      binding.update("t", key, field("other", "x"));
    }
    assertThat(binding.delete("t", "c")).isEqualTo(Status.OK);
    assertThat(binding.update("t", "c", field("name", "c"))).isEqualTo(Status.NOT_FOUND);
    Vector<HashMap<String, ByteIterator>> records = new Vector<>();
    binding.scan("t", "b", 2, Set.of("name"), records);
    assertThat(records.stream().map(StringByteIterator::getStringMap).toList())
        .isEqualTo(List.of(Map.of("name", "b"), Map.of("name", "d")));
  }

  @Test
  void ycsbBindingFailsToInitializeWithoutAStoreLocation() {
    assertThatThrownBy(new QuoinBinding()::init)
        .hasMessageContaining("exactly one of quoin.endpoints");
  }
}
