package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.resp.testing.StoreHandler;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A {@link StoreHandler} that also serves watches, in virtual time. Not thread-safe. */
final class WatchedNode implements RequestHandler {
  private record Poll(Request.Watch request, Responder responder) {}

  /** The keyspaces whose watches fail with FORBIDDEN. */
  final Set<String> forbidden = new HashSet<>();

  private final VirtualTime time = new VirtualTime(1);
  private final StoreHandler store = new StoreHandler(Runnable::run, time.platform());
  private final List<Poll> polls = new ArrayList<>();

  @Override
  public void handle(RequestContext context, Request request, Responder responder) {
    if (!(request instanceof Request.Watch watch)) {
      store.handle(context, request, responder);
    } else if (forbidden.contains(watch.keyspace())) {
      responder.fail(KvException.notApplied(ErrorCode.FORBIDDEN, "access denied"));
    } else {
      Poll poll = new Poll(watch, responder);
      polls.add(poll);
      var _ =
          store
              .watch(watch)
              .thenAccept(changes -> {
                if (polls.remove(poll)) {
                  responder.answer(changes, true);
                }
              });
    }
  }

  /** Returns the watch requests that are waiting for a change. */
  List<Request.Watch> watches() {
    return polls.stream().map(Poll::request).toList();
  }

  /** Writes a key without notifying the watches yet. */
  void putSilently(String keyspace, String key, String value) {
    store.execute(new Request.Put(keyspace, Bytes.utf8(key), Bytes.utf8(value), PutOptions.ALWAYS));
  }

  void put(String keyspace, String key, String value) {
    putSilently(keyspace, key, value);
    notifyWatches();
  }

  void delete(String keyspace, String key) {
    store.execute(new Request.Delete(keyspace, Bytes.utf8(key), DeleteOptions.ALWAYS));
    notifyWatches();
  }

  /** Advances the time far enough that a watch also notices a newly created keyspace. */
  void notifyWatches() {
    time.advance(Duration.ofMillis(500));
  }

  /** Fails all waiting watches. */
  void fail(ErrorCode code) {
    List<Poll> failed = List.copyOf(polls);
    polls.clear();
    failed.forEach(poll -> poll.responder().fail(KvException.notApplied(code, "injected failure")));
  }
}
