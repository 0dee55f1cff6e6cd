package dev.quoin.kv.bench.workload;

import dev.quoin.kv.bench.run.Directories;
import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Phase;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.spi.storage.Durability;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.zip.CRC32C;

/**
 * Measures the machine's raw memory and I/O speed for the benchmark's record size. Reports call
 * these baselines "floors". They run like a contender, in a separate process in every round.
 */
public final class Floors {
  /** The contender name under which the baselines are reported. */
  public static final String NAME = "floor";

  private static final int SEGMENT = 64 << 20;
  private static final long MAX_BYTES = 2L << 30;

  private final RunPlan plan;
  private final Dataset data;
  private final Path files;
  private final Consumer<Result> results;
  private final int record;
  private final long records;
  private final int perSegment;
  private final List<MappedByteBuffer> maps = new ArrayList<>();

  /** Keeps the compiler from dropping the copy. */
  private byte[] value;

  public Floors(RunPlan plan, Dataset data, Path directory, Consumer<Result> results) {
    this.plan = plan;
    this.data = data;
    this.files = directory.resolve("store");
    this.results = results;
    this.record = Math.max(Long.BYTES, data.keyBytes() + data.valueBytes());
    this.records = Math.min(data.entries(), MAX_BYTES / record);
    this.perSegment = SEGMENT / record;
    this.value = new byte[data.valueBytes()];
  }

  /** Measures every baseline. */
  public void run() throws Exception {
    if (plan.warmupKeys() > 0) {
      new Floors(plan.warmUp(), data.first(plan.warmupKeys()), files, row -> {}).run();
    }
    Files.createDirectories(files);
    try {
      memory();
      pwrite();
      mapped();
      emit(Row.FSYNC, fsync(files, 1, record, plan.durableSeconds()).result(1, 0));
    } finally {
      Directories.remove(files);
    }
  }

  /** An operation on the record with a number. */
  private interface Numbered {
    void run(long number) throws IOException;
  }

  private Result measure(long capNanos, LongUnaryOperator order, Numbered operation)
      throws Exception {
    Phase.Operations operations =
        new Phase.Operations() {
          private final long[] numbers = new long[Phase.CHUNK];

          @Override
          public void prepare(int slot, long index) {
            numbers[slot] = order.applyAsLong(index);
          }

          @Override
          public void run(int slot) throws IOException {
            operation.run(numbers[slot]);
          }
        };
    return new Phase(1, Phase.CHUNK, capNanos).run(records, t -> operations).result(1, 0);
  }

  private void emit(Row row, Result result) {
    results.accept(
        result
            .with(row.labels(NAME, data.valueBytes(), Durability.BUFFERED))
            .with(Map.of(Label.THREADS, 1)));
  }

  private void memory() throws Exception {
    int blocks = (int) Math.min(records, perSegment);
    ByteBuffer source = ByteBuffer.allocateDirect(blocks * value.length);
    Permutation order = new Permutation(blocks, plan.seed());
    Numbered copy = block -> source.get((int) block * value.length, value);
    emit(Row.MEMORY_COPY, measure(plan.capNanos(), i -> order.at(i % blocks), copy));
    CRC32C crc = new CRC32C();
    emit(Row.CRC32C, measure(plan.capNanos(), i -> i, number -> crc.update(value)));
  }

  /** Writes one record per {@code pwrite} call, sequentially, into new files of 64 MiB. */
  private void pwrite() throws Exception {
    List<FileChannel> channels = new ArrayList<>();
    ByteBuffer content = ByteBuffer.allocateDirect(record);
    Numbered write =
        number -> {
          int segment = (int) (number / perSegment);
          if (segment == channels.size()) {
            channels.add(create(files.resolve("segment-" + segment)));
          }
          channels
              .get(segment)
              .write(content.clear().putLong(0, number), number % perSegment * record);
        };
    try {
      Result result = measure(Phase.FOREVER, i -> i, write);
      long start = System.nanoTime();
      for (FileChannel channel : channels) {
        channel.force(false);
      }
      emit(Row.PWRITE, result.with(Metric.FLUSH, (System.nanoTime() - start) / 1e9));
      for (FileChannel channel : channels) {
        maps.add(channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size()).load());
      }
    } finally {
      for (FileChannel channel : channels) {
        channel.close();
      }
    }
  }

  private static FileChannel create(Path file) throws IOException {
    return FileChannel.open(
        file, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }

  /** Reads from mapped files, copying each value into a new array as a store must do. */
  private void mapped() throws Exception {
    int keyBytes = data.keyBytes();
    Numbered read =
        number -> {
          value = new byte[value.length];
          maps.get((int) (number / perSegment))
              .get((int) (number % perSegment) * record + keyBytes, value);
        };
    emit(Row.MAP_READ, measure(plan.capNanos(), new Permutation(records, plan.seed())::at, read));
    emit(Row.MAP_SCAN, measure(plan.capNanos(), i -> i, read));
  }

  /** Measures threads that each append records to a file of their own, and sync every record. */
  public static Phase.Totals fsync(Path directory, int writers, int recordBytes, double seconds)
      throws IOException, InterruptedException {
    Path files = Files.createTempDirectory(directory, "fsync-");
    List<FileChannel> channels = new ArrayList<>();
    try {
      while (channels.size() < writers) {
        channels.add(create(files.resolve("file-" + channels.size())));
      }
      ByteBuffer content = ByteBuffer.allocateDirect(recordBytes);
      return new Phase(writers, 1, (long) (seconds * 1e9))
          .run(
              Phase.FOREVER,
              writer ->
                  slot -> {
                    channels.get(writer).write(content.duplicate());
                    channels.get(writer).force(false);
                  });
    } finally {
      for (FileChannel channel : channels) {
        channel.close();
      }
      Directories.remove(files);
    }
  }
}
