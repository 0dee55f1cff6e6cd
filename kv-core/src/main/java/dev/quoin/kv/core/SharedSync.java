package dev.quoin.kv.core;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.session.Attempt;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.util.ArrayList;
import java.util.List;

/**
 * One engine sync for all writes of a {@code Request.Many} or a pipeline. The writes execute
 * unsynced, and their responses are valid only after the sync. If it fails, all are IN_DOUBT. Not
 * thread-safe.
 */
final class SharedSync {
  private final StorageEngine engine;
  private final List<Response> responses;
  private final List<Member> members = new ArrayList<>();

  /** A write that awaits the sync, and its index in the request. */
  private record Member(int part, Attempt attempt) {}

  SharedSync(StorageEngine engine, List<Response> responses) {
    this.responses = responses;
    this.engine = engine;
  }

  void add(int part, Attempt attempt) {
    try {
      members.add(new Member(part, attempt));
    } catch (Error e) {
      attempt.abandon(e);
      throw e;
    }
  }

  /**
   * Syncs the writes added since the last call. If that fails, replaces the response of each write
   * with the failure.
   */
  void end() {
    if (members.isEmpty()) {
      return;
    }
    try {
      syncMembers();
    } catch (RuntimeException | Error e) {
      // An iterator would need memory.
      for (int i = 0; i < members.size(); i++) {
        members.get(i).attempt().abandon(e);
      }
      throw e;
    } finally {
      members.clear();
    }
  }

  private void syncMembers() {
    KvException failure = null;
    try {
      sync(engine);
    } catch (KvException e) {
      failure = e;
    }
    for (Member member : members) {
      if (failure == null) {
        member.attempt().confirm();
      } else {
        member.attempt().fail(failure);
        responses.set(member.part(), Response.Failed.of(failure));
      }
    }
  }

  /** Syncs an engine. Any failure is IN_DOUBT, because the writes are already applied. */
  static void sync(StorageEngine engine) {
    try {
      engine.sync();
    } catch (KvException e) {
      throw KvException.inDoubt(
          e.code(), "the write was applied, but may not be durable: " + e.getMessage(), e);
    } catch (RuntimeException e) {
      throw KvException.inDoubt(ErrorCode.INTERNAL, "the sync failed with " + e, e);
    }
  }
}
