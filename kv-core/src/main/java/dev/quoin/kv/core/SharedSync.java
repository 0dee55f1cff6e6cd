package dev.quoin.kv.core;

import dev.quoin.kv.KvException;
import dev.quoin.kv.core.session.Attempt;
import dev.quoin.kv.spi.message.Response;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One engine sync for all writes of a {@code Request.Many} or a pipeline. The writes execute
 * unsynced, and their responses are valid only after the sync. If it fails, all are IN_DOUBT. Not
 * thread-safe.
 */
final class SharedSync {
  private final PendingSyncs syncs;
  private final List<Response> responses;
  private final List<Member> members = new ArrayList<>();

  /** A write that awaits the sync, and its index in the request. */
  private record Member(int part, Attempt attempt) {}

  /** Whether a write was refused, for a reason that may depend on an unsynced write. */
  private boolean hasRefusal;

  /** Covers every write and refusal so far, but not the later writes of others. */
  private long ticket = PendingSyncs.NONE;

  SharedSync(PendingSyncs syncs, List<Response> responses) {
    this.responses = responses;
    this.syncs = syncs;
  }

  void add(int part, Attempt attempt) {
    ticket = syncs.last();
    try {
      members.add(new Member(part, attempt));
    } catch (Error e) {
      attempt.abandon(e);
      throw e;
    }
  }

  void addRefusal() {
    hasRefusal = true;
    ticket = syncs.last();
  }

  /**
   * Syncs the writes added since the last call. If that fails, replaces the response of each write
   * with the failure, and returns it.
   */
  @Nullable KvException end() {
    if (members.isEmpty() && !hasRefusal) {
      return null;
    }
    try {
      return syncMembers();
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

  private @Nullable KvException syncMembers() {
    KvException failure = null;
    try {
      syncs.await(ticket);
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
    return failure;
  }
}
