package dev.quoin.kv.cli.records;

import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;
import org.apache.commons.io.input.BoundedInputStream;
import org.jspecify.annotations.Nullable;

/** The records of a load, from a file or a pipe. Not thread-safe. */
final class LoadInput implements Closeable {
  private final @Nullable Path file;
  private final RecordFormat format;
  private final BoundedInputStream in;
  private RecordReader reader;
  private @Nullable FileChannel spool;

  /**
   * Starts to read a stream, which the caller must close.
   *
   * @param file the regular file that the stream reads, or null
   */
  LoadInput(
      InputStream in,
      @Nullable Path file,
      RecordFormat format,
      boolean isFormatChosen,
      Consumer<String> warnings)
      throws IOException {
    this.file = file;
    this.format = format;
    this.in = BoundedInputStream.builder().setInputStream(in).get();
    this.reader = RecordReader.of(this.in, format, isFormatChosen, warnings);
  }

  @Nullable FileRecord next() throws IOException {
    return reader.next();
  }

  /** Returns the size of the input, or 0 if it is unknown. */
  long size() throws IOException {
    return file == null ? 0 : Files.size(file);
  }

  long bytesRead() {
    return in.getCount();
  }

  /**
   * Shows all records that {@link #next} has yet to return, and possibly earlier ones. A pipe
   * cannot be read twice, so its rest is kept in a private temporary file. Call this at most once.
   */
  void lookAhead(Consumer<FileRecord> observer) throws IOException {
    if (file != null) {
      try (InputStream again = Files.newInputStream(file)) {
        RecordReader ahead = RecordReader.of(again, format, true, warning -> {});
        for (FileRecord record = ahead.next(); record != null; record = ahead.next()) {
          observer.accept(record);
        }
      }
      return;
    }
    spool =
        FileChannel.open(
            Files.createTempFile("kv-load", ".jsonl"),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
    OutputStream out = new BufferedOutputStream(Channels.newOutputStream(spool));
    RecordWriter writer = new RecordWriter(out, RecordFormat.JSON, true);
    for (FileRecord record = next(); record != null; record = next()) {
      observer.accept(record);
      writer.write(record);
    }
    out.flush();
    reader =
        RecordReader.of(
            Channels.newInputStream(spool.position(0)), RecordFormat.JSON, true, warning -> {});
  }

  @Override
  public void close() throws IOException {
    if (spool != null) {
      spool.close();
    }
  }
}
