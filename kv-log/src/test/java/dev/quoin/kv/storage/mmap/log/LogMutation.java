package dev.quoin.kv.storage.mmap.log;

/** A deliberate bug in a log, and the kit test that must detect it. */
enum LogMutation {
  /** No fsync ever reaches the device. */
  SKIPS_THE_SYNC("Crashes", "logRecoversRecordsWithoutGapsAtLeastUpToTheLastSyncAfterAPowerLoss"),
  /** Directory entries are never synced. */
  SKIPS_THE_SYNC_OF_DIRECTORIES("Crashes", "syncedRecordsSurvivePowerLossAtAnyMoment"),
  /** Reports every appended record as durable. */
  CLAIMS_TOO_MUCH_DURABILITY("Records", "logDoesNotReportARecordAsDurableBeforeItsFileIsSynced"),
  /** Concurrent callers do not share a sync. */
  SHARES_NO_SYNC("Threads", "concurrentLogSyncCallsAreCoalescedIntoFewerFileSyncs"),
  /** Treats damage to synced records as a torn tail. */
  CUTS_BELOW_THE_WATERMARK("Crashes", "damageToSyncedRecordsIsReportedAndNeverTruncated"),
  /** Does not record at a clean close that all records are durable. */
  FORGETS_THE_WATERMARK_AT_CLOSE(
      "Crashes", "corruptLastRecordOfACleanlyClosedLogIsReportedAsDamage"),
  /** Returns another record when a dropped one is read. */
  RETURNS_STALE_RECORDS("Histories", "reusedLogFileDoesNotExposeTheRecordsThatItHeldBefore"),
  /** Loses the last record on reopening. */
  LOSES_THE_LAST_RECORD("Histories", "allRecordsSurviveAReopen"),
  /** Numbers positions from the first retained record. */
  REUSES_POSITIONS("Histories", "logRecordPositionsKeepIncreasingAcrossReopens"),
  /** Swaps each pair of appended records. */
  CHANGES_THE_ORDER("Records", "aCursorReturnsRecordsInOrderFromItsStartPosition"),
  /** Drops a file that still holds records to keep. */
  DROPS_TOO_MUCH("Histories", "truncatingTheLogBeforeAPositionKeepsTheRecordsFromThatPositionOn"),
  /** Drops nothing. */
  KEEPS_EVERYTHING("Histories", "logDiskUsageStaysBoundedWhenOldRecordsAreRegularlyDropped"),
  /** Does not lock its directory. */
  TAKES_NO_LOCK("Records", "aDirectoryCannotBeOpenedTwice"),
  /** Does not report a failed sync. */
  SWALLOWS_FAILED_SYNCS("Crashes", "logRejectsAppendsAndSyncsAfterAFailedSyncUntilReopened"),
  /** Accepts appends after a failed one. */
  CONTINUES_AFTER_A_FAILED_APPEND(
      "Crashes", "logRejectsAppendsAndSyncsAfterAFailedAppendUntilReopened"),
  /** Serves a call after it was closed. */
  ANSWERS_AFTER_CLOSE("Records", "everyCallOnAClosedLogIsRejected"),
  /** Does not advance the position of the appended buffer. */
  DOES_NOT_CONSUME_THE_BUFFER("Records", "appendConsumesTheRemainingBytesOfTheBuffer");

  final String suite;
  final String caughtBy;

  LogMutation(String suite, String caughtBy) {
    this.suite = suite;
    this.caughtBy = caughtBy;
  }
}
