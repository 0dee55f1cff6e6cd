package dev.quoin.kv.records;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Collects the warnings that the creating thread logs, or any thread, until it is closed. */
final class LoggedWarnings extends Handler implements AutoCloseable {
  private final Logger logger = Logger.getLogger("dev.quoin.kv");
  private final @Nullable Thread thread;
  private final List<String> messages = new CopyOnWriteArrayList<>();

  LoggedWarnings() {
    this(Thread.currentThread());
  }

  static LoggedWarnings ofAllThreads() {
    return new LoggedWarnings(null);
  }

  private LoggedWarnings(@Nullable Thread thread) {
    this.thread = thread;
    logger.addHandler(this);
  }

  List<String> messages() {
    return messages;
  }

  @Override
  public void publish(LogRecord record) {
    if (record.getLevel().equals(Level.WARNING)
        && (thread == null || Thread.currentThread().equals(thread))) {
      messages.add(record.getMessage());
    }
  }

  @Override
  public void flush() {}

  @Override
  public void close() {
    logger.removeHandler(this);
  }
}
