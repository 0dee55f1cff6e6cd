package dev.quoin.kv.cli.recordstore;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ResultPage;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.OutputFormat;
import dev.quoin.kv.cli.command.RowPrinter;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.internal.text.Escapes;
import dev.quoin.kv.records.DeadLetter;
import dev.quoin.kv.records.QueueStatus;
import dev.quoin.kv.records.WorkQueue;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "queue",
    mixinStandardHelpOptions = true,
    description = {
      "List work queues and recurring tasks; show, retry and delete dead letters.",
      "The commands find a queue by its name, in any record store that you may read.",
      "They search with a few reads for each record store. --keyspace and --store narrow"
          + " the search. Use them if a name occurs twice, if there are thousands of tenants, or"
          + " if your grant covers only one record store. Looking needs the permission read, and"
          + " changing also needs write.",
      "A missing queue or dead letter gives the exit code 1, and so does a refused"
          + " confirmation. An empty list gives 0. Empty queues have no keys, and so are not"
          + " found."
    },
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      QueueCommand.ListAll.class,
      QueueCommand.Dead.class,
      DeadLetterChange.Retry.class,
      DeadLetterChange.Delete.class
    })
public final class QueueCommand {
  @Command(
      name = "list",
      description = {
        "List the queues that have jobs, with their backlog and dead letters, and the recurring tasks.",
        "Prints the keyspace, record store and name, the due jobs, how long the oldest has been due,"
            + " and the dead letters. Delayed and running jobs are not due. Counts end at 10,000.",
        "For a task, prints its occurrence, its next run or how long it has been running, and its"
            + " failed attempts. So that scripts read only queues, tasks go to standard error, and are"
            + " left out of JSON, unless you pass --tasks.",
        "If a run has lost its claim, the next run is in the past. A running time assumes"
            + " the default claimTime, and with another it is off by the difference. Ages follow"
            + " the clock of the machine that runs kv.",
        "Fields in JSON: keyspace, store, queue, due, dueAgeSeconds and dead. With"
            + " --tasks: keyspace, store, task, occurrence, failedAttempts, and nextRun or"
            + " runningSeconds."
      })
  static final class ListAll extends RecordStoreCommand {
    @Option(names = "--tasks", description = "List only the recurring tasks, on standard output.")
    boolean onlyTasks;

    ListAll(Terminal terminal) {
      super(terminal);
      store.useReadOnly();
    }

    @Override
    protected void run(OpenStore opened) throws IOException {
      if (onlyTasks) {
        List<Found> tasks = finder.all(opened.kv(), Finder.Kind.TASK, terminal());
        TaskRows.print(tasks, format, terminal(), terminal().out());
        return;
      }
      printQueues(finder.all(opened.kv(), Finder.Kind.QUEUE, terminal()));
      if (format != OutputFormat.JSON) {
        terminal().out().flush();
        List<Found> tasks = finder.search(opened.kv(), Finder.Kind.TASK);
        TaskRows.print(tasks, OutputFormat.SIMPLE, terminal(), terminal().err());
      }
    }

    private void printQueues(List<Found> queues) throws IOException {
      RowPrinter rows =
          new RowPrinter(
              format, terminal(), "keyspace", "store", "queue", "due", "dueAgeSeconds", "dead");
      for (Found found : queues) {
        QueueStatus status = found.queue().status();
        long seconds = status.dueAge().toSeconds();
        if (format == OutputFormat.JSON) {
          rows.add(
              found.keyspace(),
              found.storeName(),
              found.name(),
              status.due(),
              seconds,
              status.dead());
        } else if (format == OutputFormat.TABLE) {
          rows.add(
              found.keyspace(),
              Escapes.of(found.storeName()),
              found.name(),
              count(status.due()),
              seconds,
              count(status.dead()));
        } else {
          printLine(
              found.keyspace(),
              Escapes.of(found.storeName()),
              found.name(),
              count(status.due()) + " due",
              "oldest " + seconds + " s",
              count(status.dead()) + " dead");
        }
      }
      rows.end();
    }

    private static String count(long count) {
      return count + (count < QueueStatus.COUNT_LIMIT ? "" : "+");
    }
  }

  @Command(
      name = "dead",
      description = {
        "Show the dead letters of a queue with their errors.",
        "Prints the ID, the time of the last failure, the attempts, the error and the payload. A"
            + " payload that is binary or has control characters is printed in Base64.",
        "Such a payload follows 'base64:'. In IDs and errors, control characters appear as"
            + " hexadecimal escapes, also when the output is not a terminal. retry and delete"
            + " accept an ID in that form.",
        "Fields in JSON: id, time, attempts, error, and payload or payloadBase64."
      })
  static final class Dead extends RecordStoreCommand {
    /** A page holds its payloads, each of which may have a megabyte. */
    static final int PAGE = 64;

    @Parameters(index = "0", paramLabel = "QUEUE", description = "Name of the queue.")
    String name = "";

    @Option(
        names = "--limit",
        paramLabel = "COUNT",
        defaultValue = "100",
        description = "Show at most this many, or all with 0 (default: ${DEFAULT-VALUE}).")
    long limit = 100;

    Dead(Terminal terminal) {
      super(terminal);
      store.useReadOnly();
    }

    @Override
    protected void run(OpenStore opened) throws IOException {
      if (limit < 0) {
        throw new UsageException("--limit: " + limit + " (expected: >= 0)");
      }
      WorkQueue<Bytes> queue = finder.one(opened.kv(), Finder.Kind.QUEUE, name).queue();
      RowPrinter rows =
          new RowPrinter(format, terminal(), "id", "time", "attempts", "error", "payload");
      long shown = 0;
      var letters = of(queue).iterator();
      while ((limit == 0 || shown < limit) && letters.hasNext() && !terminal().isOutputBroken()) {
        print(rows, letters.next());
        shown++;
      }
      rows.end();
      terminal().out().flush();
      if (shown == 0) {
        terminal().err().println("kv: queue " + name + " has no dead letters");
      } else if (shown == limit && letters.hasNext()) {
        terminal().err().println("kv: there are more dead letters; --limit 0 shows all");
      }
    }

    /** Returns the dead letters of a queue, which the stream reads a page at a time. */
    static Stream<DeadLetter<Bytes>> of(WorkQueue<Bytes> queue) {
      return Stream.<Optional<ResultPage<DeadLetter<Bytes>>>>iterate(
              Optional.of(queue.deadLetters(PAGE, null)),
              Optional::isPresent,
              page ->
                  page.flatMap(ResultPage::nextToken).map(token -> queue.deadLetters(PAGE, token)))
          .flatMap(page -> page.orElseThrow().entries().stream());
    }

    private void print(RowPrinter rows, DeadLetter<Bytes> letter) throws IOException {
      Bytes payload = letter.payload().orElse(Bytes.EMPTY);
      if (format != OutputFormat.JSON) {
        rows.add(
            Escapes.of(letter.id()),
            letter.time(),
            letter.attempts(),
            Escapes.of(letter.error()),
            Printable.payload(payload));
        return;
      }
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("id", letter.id());
      fields.put("time", letter.time());
      fields.put("attempts", letter.attempts());
      fields.put("error", letter.error());
      String text = Printable.plain(payload);
      if (text != null) {
        fields.put("payload", text);
      } else {
        fields.put("payloadBase64", Printable.base64(payload));
      }
      printer().result("", fields);
    }
  }
}
