package dev.quoin.kv.tck;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.ForwardingFile;
import dev.quoin.kv.spi.runtime.ForwardingFiles;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.spi.runtime.WritableMap;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The child process of {@link CrashTck}. It writes according to a {@link CrashPlan} and reports
 * each completed call on stdout: {@code T thread turn} for a write, {@code MADE n} and {@code
 * DROPPED n} for tables, {@code COPIED n} for checkpoints, and {@value #END} at the crash point.
 */
final class CrashChild {
  /** The line printed at the crash point, where the process blocks until it is killed. */
  static final String END = "END";

  private static final int FAILED = 3;

  private final CrashPlan plan;
  private final EngineUnderTest subject;
  private final FileOutputStream acknowledgements = new FileOutputStream(FileDescriptor.out);
  private final AtomicInteger syncs = new AtomicInteger();
  private volatile boolean compacting;
  private volatile boolean checkpointing;
  private volatile boolean writing = true;

  private CrashChild(CrashPlan plan, EngineUnderTest subject) {
    this.plan = plan;
    this.subject = subject;
  }

  /** Runs the child with the arguments from {@link CrashPlan#asArguments}. */
  public static void main(String[] arguments) throws InterruptedException {
    CrashPlan plan = CrashPlan.fromArguments(arguments);
    new CrashChild(plan, EngineUnderTest.fromArguments(arguments, CrashPlan.ARGUMENTS)).run();
  }

  /**
   * Asks the parent to kill this process, and never returns. {@code Runtime.halt} would still run
   * the exit handlers of native libraries, which a real crash skips and which may wait for their
   * threads.
   */
  private void halt() {
    acknowledge(END);
    while (true) {
      LockSupport.park(this);
    }
  }

  /** Halts this process when its parent exits. */
  static void watchParent() {
    Thread watch =
        new Thread(() -> {
          try {
            while (System.in.read() >= 0) {
              Thread.onSpinWait();
            }
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          Runtime.getRuntime().halt(FAILED);
        });
    watch.setDaemon(true);
    watch.start();
  }

  private void run() throws InterruptedException {
    Thread.setDefaultUncaughtExceptionHandler(CrashChild::fail);
    watchParent();
    if (plan.point() == CrashPoint.OPENING) {
      haltSoon();
    }
    StorageEngine engine = subject.open(plan.directory(), platform(), listener());
    Table a = engine.table(CrashOperation.TABLES.get(0));
    Table b = engine.table(CrashOperation.TABLES.get(1));
    CountDownLatch ended = new CountDownLatch(CrashPlan.THREADS);
    for (int thread = 0; thread < CrashPlan.THREADS; thread++) {
      int number = thread;
      new Thread(
              () -> {
                write(engine, a, b, number);
                ended.countDown();
              })
          .start();
    }
    Thread maintenance = new Thread(() -> maintain(engine));
    maintenance.start();
    ended.await();
    writing = false;
    if (plan.point() == CrashPoint.CLOSING) {
      maintenance.join();
      haltSoon();
      engine.close();
    }
    halt();
  }

  private static void fail(Thread thread, Throwable error) {
    error.printStackTrace();
    Runtime.getRuntime().halt(FAILED);
  }

  private Platform platform() {
    Platform system = Platform.system();
    return plan.point() == CrashPoint.FILE_OPERATION
        ? system.withFiles(new HaltingFiles(system.files(), plan.at(), this::halt))
        : system;
  }

  private StorageListener listener() {
    return new StorageListener() {
      @Override
      public void synced(long nanos, long writes) {
        if (plan.point() == CrashPoint.SYNCING && syncs.incrementAndGet() == plan.at()) {
          halt();
        }
      }
    };
  }

  private void haltSoon() {
    long due = System.nanoTime() + plan.at() * 1000L;
    Thread timer =
        new Thread(() -> {
          while (System.nanoTime() < due) {
            Thread.onSpinWait();
          }
          halt();
        });
    timer.setDaemon(true);
    timer.start();
  }

  private void write(StorageEngine engine, Table a, Table b, int thread) {
    try (WriteBatch batch = engine.newBatch()) {
      for (int turn = 1; turn <= plan.turns(); turn++) {
        if (thread == 0 && turn >= plan.at()) {
          haltIfInMaintenance();
        }
        apply(engine, a, b, batch, plan.operation(thread, turn));
        if (thread == 0 && turn == plan.at() && plan.point() == CrashPoint.BEFORE_ACKNOWLEDGEMENT) {
          halt();
        }
        acknowledge("T " + thread + " " + turn);
      }
    }
  }

  private void haltIfInMaintenance() {
    if ((plan.point() == CrashPoint.COMPACTING && compacting)
        || (plan.point() == CrashPoint.CHECKPOINTING && checkpointing)) {
      halt();
    }
  }

  private static void apply(
      StorageEngine engine, Table a, Table b, WriteBatch batch, CrashOperation operation) {
    Durability durability = operation.durability();
    Bytes value = operation.value();
    switch (operation.kind()) {
      case PUT ->
          engine.put(
              a,
              operation.ownKey(),
              value.slice(0, 10),
              value.slice(10, value.length()),
              durability);
      case DELETE -> engine.delete(a, operation.ownKey(), durability);
      case BATCH -> {
        batch.clear();
        batch.put(a, operation.pairKey(), value);
        batch.put(a, operation.ownKey(), Bytes.utf8("overwritten in the same batch"));
        batch.put(b, operation.pairKey(), value);
        batch.put(a, operation.ownKey(), value);
        engine.write(batch, durability);
      }
      case BATCH_DELETE -> {
        batch.clear();
        batch.delete(a, operation.pairKey());
        batch.delete(b, operation.pairKey());
        engine.write(batch, durability);
      }
      case SYNC -> engine.sync();
    }
  }

  /** Creates and drops tables, compacts and writes checkpoints until the writers finish. */
  private void maintain(StorageEngine engine) {
    for (int n = 0; writing; n++) {
      Table extra = engine.table("extra-" + n);
      engine.put(extra, Bytes.utf8("n"), Bytes.utf8("" + n), Durability.BUFFERED);
      acknowledge("MADE " + n);
      if (n > 0) {
        engine.dropTable(engine.table("extra-" + (n - 1)));
        acknowledge("DROPPED " + (n - 1));
      }
      compacting = true;
      engine.compact();
      compacting = false;
      checkpointing = true;
      engine.checkpoint(plan.checkpoint(n));
      checkpointing = false;
      acknowledge("COPIED " + n);
    }
  }

  /** Writes a line to the pipe unbuffered, so that the parent receives it even after a kill. */
  private synchronized void acknowledge(String line) {
    try {
      acknowledgements.write((line + "\n").getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new IllegalStateException("cannot write to the parent process", e);
    }
  }

  /** A file system that halts the process at the n-th modifying operation. */
  private static final class HaltingFiles extends ForwardingFiles {
    private final int haltAt;
    private final Runnable halt;
    private final AtomicInteger operations = new AtomicInteger();

    HaltingFiles(FileStore files, int haltAt, Runnable halt) {
      super(files);
      this.haltAt = haltAt;
      this.halt = halt;
    }

    private interface Change {
      void run() throws IOException;
    }

    /** Halts before the change if {@code haltAt} is even, and after it otherwise. */
    private void change(Change change) throws IOException {
      boolean isLast = operations.incrementAndGet() == haltAt;
      if (isLast && haltAt % 2 == 0) {
        halt.run();
      }
      change.run();
      if (isLast) {
        halt.run();
      }
    }

    @Override
    public StorageFile open(Path file, OpenMode mode) throws IOException {
      if (mode == OpenMode.CREATE) {
        change(() -> {});
      }
      return new HaltingFile(files.open(file, mode));
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
      change(() -> files.createDirectories(directory));
    }

    @Override
    public void createPrivateDirectory(Path directory) throws IOException {
      change(() -> files.createPrivateDirectory(directory));
    }

    @Override
    public void delete(Path path) throws IOException {
      change(() -> files.delete(path));
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
      change(() -> files.rename(from, to));
    }

    @Override
    public void link(Path existing, Path link) throws IOException {
      change(() -> files.link(existing, link));
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
      change(() -> files.syncDirectory(directory));
    }

    private final class HaltingFile extends ForwardingFile {
      HaltingFile(StorageFile file) {
        super(file);
      }

      @Override
      public @Nullable WritableMap mapWritable(int size) throws IOException {
        return file.mapWritable(size);
      }

      /**
       * If {@code haltAt} is even, writes only a prefix before halting, to simulate a torn write.
       */
      @Override
      public void write(ByteBuffer source, long position) throws IOException {
        boolean isLast = operations.incrementAndGet() == haltAt;
        if (isLast && haltAt % 2 == 0) {
          ByteBuffer part = source.duplicate();
          part.limit(part.position() + part.remaining() * (haltAt % 7) / 7);
          file.write(part, position);
          halt.run();
        }
        file.write(source, position);
        if (isLast) {
          halt.run();
        }
      }

      @Override
      public void sync() throws IOException {
        change(file::sync);
      }

      @Override
      public void resize(long size) throws IOException {
        change(() -> file.resize(size));
      }
    }
  }
}
