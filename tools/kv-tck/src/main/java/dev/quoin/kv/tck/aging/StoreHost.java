package dev.quoin.kv.tck.aging;

import dev.quoin.kv.Kv;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** Runs an embedded store and its workload in a child JVM, as a {@link ChildStore} requests. */
public abstract class StoreHost {
  static final String REPLY = "aging-reply";

  private static final int STALL_SECONDS = 300;

  /** What the parent can request, after it has sent the numbers of crashes and steps so far. */
  enum Request {
    LOAD,
    RUN,
    INSPECT,
    CLOSE
  }

  private final AtomicBoolean progressed = new AtomicBoolean();

  /** Constructor for subclasses. */
  protected StoreHost() {}

  /** Opens the store, which has been through this many crashes and steps. */
  protected abstract Kv open(Path directory, int crashes, long steps);

  /** Drops a keyspace of the store. */
  protected void dropKeyspace(Kv kv, String name) {
    kv.dropKeyspace(name);
  }

  /** Leaves the store to its background work for more than a second of its time. */
  protected abstract void pause() throws InterruptedException;

  /** Serves the requests on standard input until it ends. Halts the JVM on any failure. */
  public final void serve(Path directory, AgingWorkload.Shape shape, Steps steps) {
    Thread watchdog = new Thread(this::watch, "aging-watchdog");
    watchdog.setDaemon(true);
    watchdog.start();
    Runnable afterEach =
        () -> {
          progressed.lazySet(true);
          steps.afterEach().run();
        };
    try (Scanner in = new Scanner(System.in, StandardCharsets.UTF_8)) {
      answer(in, directory, shape, new Steps(steps.threads(), afterEach));
    } catch (IOException | InterruptedException | RuntimeException | Error e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }

  private void answer(Scanner in, Path directory, AgingWorkload.Shape shape, Steps steps)
      throws IOException, InterruptedException {
    int crashes = in.nextInt();
    long done = in.nextLong();
    long began = System.nanoTime();
    Kv kv = open(directory, crashes, done);
    reply(System.nanoTime() - began);
    AgingWorkload workload =
        new AgingWorkload(shape, kv, name -> {}, name -> dropKeyspace(kv, name));
    ProcessProbe probe = new ProcessProbe(ProcessHandle.current().pid(), directory);
    while (in.hasNext()) {
      switch (Request.valueOf(in.next())) {
        case LOAD -> {
          workload.load(steps);
          reply();
        }
        case RUN -> {
          Timing timing = workload.run(steps, in.nextLong(), in.nextLong());
          reply(timing.stepsPerSecond(), timing.p50Nanos(), timing.p95Nanos(), timing.p99Nanos());
        }
        case INSPECT -> {
          pause();
          Footprint footprint = probe.footprint();
          workload.check(in.nextLong());
          reply(footprint.values());
        }
        case CLOSE -> {
          kv.close();
          pause();
          List<String> held = probe.heldFiles();
          if (!held.isEmpty()) {
            throw new AssertionError(
                "the closed store still has %s mappings or descriptors, such as %s"
                    .formatted(held.size(), held.get(0)));
          }
          reply();
        }
      }
    }
  }

  private void reply(long... values) {
    progressed.set(true);
    System.out.println(
        REPLY + Arrays.stream(values).mapToObj(value -> " " + value).collect(Collectors.joining()));
  }

  /** Halts the JVM if the store hangs or the parent dies. */
  private void watch() {
    ProcessHandle parent = ProcessHandle.current().parent().orElseThrow();
    int stalled = 0;
    while (stalled < STALL_SECONDS && parent.isAlive()) {
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
      stalled = progressed.getAndSet(false) ? 0 : stalled + 1;
    }
    Thread.getAllStackTraces()
        .forEach((thread, stack) -> System.err.println(thread.getName() + Arrays.toString(stack)));
    System.err.println(
        parent.isAlive() ? "no progress for " + stalled + " s" : "the parent exited");
    Runtime.getRuntime().halt(1);
  }
}
