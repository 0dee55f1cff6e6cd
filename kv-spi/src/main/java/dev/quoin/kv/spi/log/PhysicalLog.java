package dev.quoin.kv.spi.log;

import dev.quoin.kv.Bytes;
import java.nio.ByteBuffer;

/**
 * An append-only sequence of opaque records on disk, addressed by position. The log never truncates
 * its tail on request; a caller that needs to discard a suffix appends a record that says so.
 *
 * <p>Positions are opaque, positive and increasing. They do not change when the log is reopened or
 * older records are dropped. All methods are thread-safe, and the log serializes concurrent
 * appends. Failures are reported as {@link dev.quoin.kv.KvException}.
 *
 * <p><b>Recovery.</b> The log durably records a watermark up to which it has synced. On opening, a
 * corrupt record below the watermark fails with {@code DAMAGED}, naming the file and position.
 * Above the watermark, the log is truncated at the first torn record, because those records were
 * never acknowledged as durable.
 *
 * <p><b>I/O errors.</b> After an append or sync fails with {@code IO_ERROR}, the state of the
 * operating system's cache is unknown, so all later appends and syncs fail until the log is
 * reopened. Reads continue to work.
 *
 * <p><b>A full disk</b> is not a permanent failure. An append that does not fit fails with {@code
 * NO_SPACE} and the outcome {@code NOT_APPLIED}; later appends succeed as soon as they fit. All
 * other operations keep working, including dropping records and opening the log. A caller that must
 * not start work it cannot log should check {@link #roomBytes} first.
 */
public interface PhysicalLog extends AutoCloseable {
  /**
   * Appends the remaining bytes of {@code record} as one record. The buffer is consumed before this
   * method returns. The record is then readable and survives a process crash, but it needs a {@link
   * #sync} to survive a power loss.
   *
   * @return the position of the record
   * @throws dev.quoin.kv.KvException {@code TOO_LARGE} if the record exceeds {@link
   *     #maxRecordBytes} or {@code NO_SPACE}, both with the outcome {@code NOT_APPLIED}; {@code
   *     IO_ERROR}; or {@code CLOSED}
   */
  long append(ByteBuffer record);

  /**
   * Like {@link #append}, but the log may keep the record in memory until the next {@link #sync},
   * so that many records take one write. The record is readable at once. Until that sync, a process
   * crash or an {@code IO_ERROR} may lose it, together with all later records. The default calls
   * {@link #append}.
   */
  default long appendBuffered(ByteBuffer record) {
    return append(record);
  }

  /**
   * Blocks until every record whose append returned before this call is durable. Concurrent callers
   * share one device sync.
   */
  void sync();

  /**
   * Reads one record.
   *
   * @param position a position returned by {@link #append} or by a cursor
   * @throws dev.quoin.kv.KvException {@code NOT_FOUND} if the record was dropped, {@code
   *     INVALID_ARGUMENT} if no record starts there, or {@code DAMAGED} on a checksum mismatch
   */
  Bytes read(long position);

  /**
   * Opens a cursor before the first record at or after position {@code from}. The cursor also sees
   * records that are appended later. If its next record is dropped, it fails with {@code
   * NOT_FOUND}.
   */
  LogCursor cursor(long from);

  /** Returns the position of the oldest record, or {@link #endPosition} if the log is empty. */
  long firstPosition();

  /** Returns a position greater than that of every record. */
  long endPosition();

  /** Returns a position below which every record is durable. */
  long syncedPosition();

  /**
   * Drops records before {@code position} and reclaims their space. Only whole files are dropped,
   * so some of those records may remain readable. Records at or after the position are never
   * dropped.
   */
  void dropBefore(long position);

  /** Returns the maximum length of a record. */
  int maxRecordBytes();

  /**
   * Returns roughly how many bytes of records can still be appended even if the disk fills up. This
   * must be cheap enough to call before every append. A log that reserves no space returns a very
   * large number.
   */
  default long roomBytes() {
    return Long.MAX_VALUE;
  }

  /** Returns the total size of the log's files, including those kept for reuse. */
  long diskBytes();

  /** Syncs the log and unlocks its directory. Idempotent; other calls then fail with CLOSED. */
  @Override
  void close();
}
