package dev.quoin.kv.cli.records;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.apache.commons.io.input.BoundedInputStream;
import org.jspecify.annotations.Nullable;

/** The records of a load, from a file or a pipe. Not thread-safe. */
final class LoadInput {
  private final @Nullable Path file;
  private final BoundedInputStream in;
  private final RecordReader reader;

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
}
