package dev.quoin.kv.cli.recordstore;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.internal.text.Escapes;
import dev.quoin.kv.records.DeadLetter;
import dev.quoin.kv.records.QueueWriter;
import dev.quoin.kv.records.QueuedJob;
import dev.quoin.kv.records.WorkQueue;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Base class of {@code kv queue retry} and {@code kv queue delete}. */
abstract class DeadLetterChange extends RecordStoreCommand {
  /** How many dead letters one transaction changes. A full store admits a write of that size. */
  private static final int BATCH = 32;

  @Parameters(index = "0", paramLabel = "QUEUE", description = "Name of the queue.")
  String name = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "ID",
      description = "ID of the dead letter, as 'kv queue dead' prints it.")
  @Nullable String id;

  @Option(names = "--all", description = "Apply to all dead letters of the queue.")
  boolean all;

  DeadLetterChange(Terminal terminal) {
    super(terminal);
  }

  @Override
  protected final OpenStore openStore(Duration timeout) {
    if (all == (id != null)) {
      throw new UsageException("give either the ID of a dead letter or --all");
    }
    return super.openStore(timeout);
  }

  /** Returns the IDs. Jobs that fail from now on are not among them, so the command ends. */
  final List<String> select(Found found) {
    if (id == null) {
      return QueueCommand.Dead.of(found.queue()).map(DeadLetter::id).toList();
    }
    // An ID may contain a real backslash, so the given text comes first.
    String unescaped = Printable.unescape(id);
    return List.of(unescaped.equals(id) || isDeadLetter(found, id) ? id : unescaped);
  }

  private static boolean isDeadLetter(Found found, String id) {
    try {
      return found.queue().get(id).filter(job -> job.status() == QueuedJob.Status.DEAD).isPresent();
    } catch (KvException e) {
      if (e.code() != ErrorCode.INVALID_ARGUMENT) {
        throw e;
      }
      return false; // with its escapes, the text is too long for an ID
    }
  }

  /** Applies a change to each ID, and returns how many of them were still dead letters. */
  final long apply(
      Kv kv, Found found, List<String> ids, BiPredicate<QueueWriter<Bytes>, String> change) {
    WorkQueue<Bytes> queue = found.queue();
    long changed = 0;
    for (int from = 0; from < ids.size(); from += BATCH) {
      List<String> batch = ids.subList(from, Math.min(ids.size(), from + BATCH));
      try {
        changed +=
            kv.transact(
                tx -> batch.stream().filter(each -> change.test(queue.in(tx), each)).count());
      } catch (KvException e) {
        if (changed > 0) {
          terminal()
              .err()
              .println("kv: stopped after " + changed + " of " + ids.size() + " dead letters");
        }
        throw e;
      }
    }
    if (id != null && changed == 0) {
      throw KvException.notApplied(
          ErrorCode.CONDITION_FAILED,
          "queue %s has no dead letter %s; 'kv queue dead %s' lists them"
              .formatted(name, Escapes.of(id), name));
    }
    return changed;
  }

  @Command(
      name = "retry",
      description = {
        "Return one or all dead letters to their queue.",
        "Each is due at once, and has all its attempts again.",
        "Field in JSON: retried."
      })
  static final class Retry extends DeadLetterChange {
    Retry(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected void run(OpenStore opened) throws IOException {
      Found found = finder.one(opened.kv(), Finder.Kind.QUEUE, name);
      long count = apply(opened.kv(), found, select(found), QueueWriter::retry);
      printer().result(count + " retried", Map.of("retried", count));
    }
  }

  @Command(
      name = "delete",
      description = {
        "Delete one or all dead letters.",
        "With --all, it asks for confirmation.",
        "Field in JSON: deleted."
      })
  static final class Delete extends DeadLetterChange {
    @Option(names = "--yes", description = "Do not ask for confirmation.")
    boolean yes;

    Delete(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected void run(OpenStore opened) throws IOException {
      Found found = finder.one(opened.kv(), Finder.Kind.QUEUE, name);
      List<String> ids = select(found);
      if (all && !yes && !ids.isEmpty()) {
        confirm(
            "Delete all %s dead letters of queue %s in record store %s of keyspace %s?"
                .formatted(ids.size(), name, Escapes.of(found.storeName()), found.keyspace()));
      }
      // Alone, delete would also take a job that has been retried since. Retry takes no such job.
      long count =
          apply(opened.kv(), found, ids, (queue, each) -> queue.retry(each) && queue.delete(each));
      printer().result(count + " deleted", Map.of("deleted", count));
    }
  }
}
