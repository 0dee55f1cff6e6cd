package dev.quoin.kv.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Change;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Watch;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Flow;
import org.junit.jupiter.api.Test;

class CacheWatchTest {
  private final VirtualTime time = new VirtualTime(1);
  private final List<Flow.Subscriber<? super Change>> opened = new ArrayList<>();

  private final class SilentWatch implements Watch {
    @Override
    public void subscribe(Flow.Subscriber<? super Change> subscriber) {
      opened.add(subscriber);
    }

    @Override
    public Optional<Change> next(Duration timeout) {
      return Optional.empty();
    }

    @Override
    public String token() {
      return "";
    }

    @Override
    public Iterator<Change> iterator() {
      return Collections.emptyIterator();
    }

    @Override
    public void close() {}
  }

  private static final class Ignoring implements CacheWatch.Receiver {
    @Override
    public void began() {}

    @Override
    public void changed(Change change) {}

    @Override
    public void ended() {}
  }

  private void failLatest() {
    opened.getLast().onError(KvException.notApplied(ErrorCode.HISTORY_GONE, "gone"));
    time.advance(Duration.ofMillis(1));
  }

  @Test
  void failedWatchIsReplacedAtOnceUnlessItHasJustBeenReplaced() {
    new CacheWatch("prices", SilentWatch::new, time.platform(), new Ignoring()).start();

    failLatest();
    assertThat(opened).hasSize(2);

    failLatest();
    assertThat(opened).hasSize(2);
    time.advance(Duration.ofSeconds(1));
    assertThat(opened).hasSize(3);
  }
}
