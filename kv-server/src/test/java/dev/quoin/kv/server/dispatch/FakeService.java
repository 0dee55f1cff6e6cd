package dev.quoin.kv.server.dispatch;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.RequestService;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A service that responds immediately, unless the test pauses it or defers its responses. */
final class FakeService implements RequestService {
  final AtomicInteger begun = new AtomicInteger();
  final AtomicInteger executed = new AtomicInteger();
  final List<Integer> writeGroups = new CopyOnWriteArrayList<>();
  final Set<Thread> threads = ConcurrentHashMap.newKeySet();
  volatile CountDownLatch gate = new CountDownLatch(0);
  volatile Supplier<Response> answer = () -> Response.Found.NOTHING;
  volatile int pages = 10;
  volatile @Nullable RuntimeException pageFailure;

  /** Whether callers are added to {@link #waiting}, for the test to complete. */
  volatile boolean defersResponses;

  final BlockingQueue<Caller> waiting = new LinkedBlockingQueue<>();
  final AtomicInteger pagesRead = new AtomicInteger();

  void pause() {
    gate = new CountDownLatch(1);
  }

  void resume() {
    gate.countDown();
  }

  private void awaitResume() {
    threads.add(Thread.currentThread());
    begun.incrementAndGet();
    try {
      if (!gate.await(20, TimeUnit.SECONDS)) {
        throw new AssertionError("the service was not resumed within 20 seconds");
      }
    } catch (InterruptedException e) {
      throw new AssertionError("interrupted", e);
    }
  }

  @Override
  public void execute(RequestContext context, Request request, Caller caller) {
    awaitResume();
    executed.incrementAndGet();
    if (defersResponses) {
      waiting.add(caller);
    } else {
      caller.answer(answer.get());
    }
  }

  @Override
  public Pages scan(RequestContext context, Request.Scan scan) {
    return new Pages() {
      private int left = pages;

      @Override
      public boolean hasNext() {
        return left > 0;
      }

      @Override
      public void next(Caller caller) {
        awaitResume();
        RuntimeException failure = pageFailure;
        if (failure != null && left < pages) {
          throw failure;
        }
        left--;
        pagesRead.incrementAndGet();
        Entry entry = new Entry(Bytes.utf8("k" + left), Bytes.EMPTY, new Version(1, 0));
        Response.Page page = new Response.Page(List.of(entry), left > 0);
        if (defersResponses) {
          waiting.add(
              new Caller() {
                @Override
                public void answer(Response response) {
                  caller.answer(page);
                }

                @Override
                public void fail(Throwable failure) {
                  caller.fail(failure);
                }
              });
        } else {
          caller.answer(page);
        }
      }
    };
  }

  @Override
  public void executeWrites(List<? extends Write> writes) {
    writeGroups.add(writes.size());
    RequestService.super.executeWrites(writes);
  }
}
