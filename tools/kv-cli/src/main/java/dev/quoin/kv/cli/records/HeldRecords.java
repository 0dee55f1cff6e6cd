package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Records that wait in a temporary file. All are added before the first is taken. */
final class HeldRecords implements Closeable {
  private static final long NEVER = Long.MIN_VALUE;

  private final FileChannel file;
  private final DataOutputStream out;
  private @Nullable DataInputStream in;
  private long count;

  HeldRecords() throws IOException {
    file =
        FileChannel.open(
            Files.createTempFile("quoin-load-", ""),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
    out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)));
  }

  void add(FileRecord record) throws IOException {
    write(record.key());
    write(record.value());
    out.writeLong(record.expiry() instanceof Expiry.At at ? at.epochMillis() : NEVER);
    count++;
  }

  /** Returns the next record, or null if there is none. */
  @Nullable FileRecord take() throws IOException {
    if (in == null) {
      out.flush();
      in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(file.position(0))));
    }
    if (count == 0) {
      return null;
    }
    count--;
    Bytes key = Bytes.copyOf(in.readNBytes(in.readInt()));
    Bytes value = Bytes.copyOf(in.readNBytes(in.readInt()));
    long millis = in.readLong();
    return new FileRecord(
        key, value, millis == NEVER ? Expiry.NEVER : Expiry.at(Instant.ofEpochMilli(millis)));
  }

  private void write(Bytes bytes) throws IOException {
    out.writeInt(bytes.length());
    out.write(bytes.toByteArray());
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
