package dev.quoin.kv.consensus.log;

import dev.quoin.kv.KvException;

/**
 * Receives events from a shared log. Methods run on the thread that caused the event, possibly
 * while a group's log is locked, so they must not block, throw or call the log.
 */
public interface SharedLogListener {
  SharedLogListener NONE = new SharedLogListener() {};

  /**
   * Called once when a write fails, before the failing call returns. The log rejects appends and
   * syncs until it is reopened, so the node must stop.
   */
  default void failed(KvException failure) {}

  /**
   * Called after old records were dropped.
   *
   * @param copiedBytes the approximate size of the live records that were copied first
   * @param droppedBytes the approximate size of the dropped records
   */
  default void dropped(long copiedBytes, long droppedBytes) {}
}
