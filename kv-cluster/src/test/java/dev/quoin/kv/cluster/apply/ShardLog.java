package dev.quoin.kv.cluster.apply;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.CommandCodec;
import dev.quoin.kv.core.operation.CopyPage;
import dev.quoin.kv.core.operation.EntryCodec;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.ShardRole;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.message.Response;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;

/** Generates the log entries of a Raft shard, with sessions, resends and edge values. */
final class ShardLog implements Supplier<Bytes> {
  static final int SESSIONS = 3;

  private final Choices choices;
  private final ShardCommands commands;
  private final List<Submission> sent = new ArrayList<>();
  private final Deque<Submission> waiting = new ArrayDeque<>();
  private final int unacknowledged;

  /** Whether a script decides the shard's part in a split, so that no random command may. */
  private boolean isScripted;

  private long sequence;

  ShardLog(Choices choices, RaftShard shard) {
    this.choices = choices;
    this.commands = new ShardCommands(choices, shard);
    this.unacknowledged = choices.oneOf(1, 8, 1_000);
    if (!shard.state.isServing()) {
      fillFromParent();
    }
    for (int session = 1; session <= SESSIONS; session++) {
      waiting.add(Submission.of(new Command.RegisterSession(session)));
    }
  }

  /**
   * Queues the pages of a parent that changes while it is copied. Their rows are not mutated,
   * because they are copies of stored state, whose damage must stop a replica.
   */
  private void fillFromParent() {
    try (RaftShard parent = new RaftShard(false, () -> false)) {
      ShardLog log = new ShardLog(choices, parent);
      log.isScripted = true;
      for (int i = 0; i < 8; i++) {
        parent.apply(List.of(log.get()));
      }
      log.startTracking(parent);
      waiting.add(Submission.of(new Command.ResumeFill(1)));
      CopyPage page = new CopyPage(List.of(), CopyPage.Position.START, false, 0);
      for (int step = 1; !page.isLast(); step++) {
        if (step < 8) {
          parent.apply(List.of(log.get()));
        }
        Query next = new Query.ReadCopy(page.next(), choices.oneOf(1, 200, 4_000));
        Response.Exported rows =
            (Response.Exported) parent.state.read(next, 0, () -> false).response();
        page = CopyPage.read(new BinaryReader(rows.answer(), "page"));
        waiting.addAll(
            Collections.nCopies(
                choices.oneOf(1, 1, 2), Submission.of(new Command.Fill(1, step, page))));
        if (choices.oneIn(4)) {
          waiting.add(log.next());
        }
      }
      waiting.addAll(
          Collections.nCopies(6, Submission.of(new Command.SetRole(1, ShardRole.SERVING))));
    }
  }

  /** A parent declines to track changes while a prepared transaction would then be too large. */
  private void startTracking(RaftShard parent) {
    Submission track = Submission.of(new Command.SetRole(1, ShardRole.TRACKING));
    if (parent
        .apply(List.of(encode(List.of(track))))
        .equals(List.of(List.of(new Result.Locked())))) {
      List<Submission> retry = new ArrayList<>();
      for (TransactionId id : parent.state.preparedBefore(Long.MAX_VALUE).keySet()) {
        retry.add(Submission.of(new Command.Resolve(id, 0)));
      }
      retry.add(track);
      parent.apply(List.of(encode(retry)));
    }
  }

  @Override
  public Bytes get() {
    List<Submission> entry = new ArrayList<>();
    long bytes = 0;
    for (int left = choices.isLarge ? 200 : choices.oneOf(0, 1, 1, 2, 5); left > 0; left--) {
      Submission next = waiting.isEmpty() ? next() : waiting.remove();
      int size = CommandCodec.encode(next).length();

      if (!EntryCodec.fits(entry.size(), bytes, size)) {
        waiting.addFirst(next);
        break;
      }
      entry.add(next);
      sent.add(next);
      bytes += size;
    }
    return encode(entry);
  }

  private Bytes encode(List<Submission> entry) {
    return EntryCodec.encode(commands.time(), entry, 0, choices.oneIn(2));
  }

  private Submission next() {
    if (!sent.isEmpty() && choices.oneIn(6)) {
      return sent.get(sent.size() - 1 - choices.below(Math.min(10, sent.size())));
    }
    int session = choices.below(SESSIONS + 1);
    Command command = commands.next();
    Submission next = submission(session, command);
    Bytes encoded = CommandCodec.encode(next);
    if (encoded.length() > EntryCodec.MAX_COMMAND_BYTES || !decodes(encoded)) {
      return next();
    }
    if (choices.oneIn(6)) {
      next = choices.mutated(encoded, CommandCodec::decode);
    } else if (choices.isLarge && encoded.length() < 10_000 && choices.oneIn(3)) {
      // Many threads of one client make the same call.
      for (int i = 0; i < 150; i++) {
        waiting.add(submission(session, command));
      }
    }
    return isScripted && next.command() instanceof Command.SplitStep ? next() : next;
  }

  private static boolean decodes(Bytes command) {
    try {
      CommandCodec.decode(command);
      return true;
    } catch (KvException refusedByTheLeader) {
      return false;
    }
  }

  private Submission submission(long session, Command command) {
    sequence++;
    return session == Submission.NO_SESSION
        ? Submission.of(command)
        : new Submission(session, sequence, Math.max(0, sequence - unacknowledged), command);
  }
}
