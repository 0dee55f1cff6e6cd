package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.spi.watch.WatchToken;
import dev.quoin.kv.transport.netty.text.MemoryHandler;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A node in memory whose changes a test makes up. For one thread. */
final class WatchedNode implements RequestHandler {
  private static final int KEYSPACE = 1;
  private static final long GROUP = 7;

  private record Happened(String keyspace, Response.Changed changed) {}

  private record Waiting(Request.Watch request, Responder responder) {}

  final MemoryHandler entries = new MemoryHandler();
  final Set<String> forbidden = new HashSet<>();
  private final List<Happened> history = new ArrayList<>();
  private List<Waiting> waiting = new ArrayList<>();

  @Override
  public void handle(RequestContext context, Request request, Responder responder) {
    if (!(request instanceof Request.Watch watch)) {
      entries.handle(context, request, responder);
    } else if (forbidden.contains(watch.keyspace())) {
      responder.fail(KvException.notApplied(ErrorCode.FORBIDDEN, "access denied"));
    } else {
      waiting.add(new Waiting(watch, responder));
      answer(watch.token().isEmpty());
    }
  }

  /** Returns who waits for a change. */
  List<Request.Watch> watches() {
    return waiting.stream().map(Waiting::request).toList();
  }

  /** Has something happen; a value of null is a removal. */
  void change(String keyspace, String key, @Nullable String value) {
    add(keyspace, key, value);
    answer(false);
  }

  /** Has something happen of which nobody is told yet. */
  void add(String keyspace, String key, @Nullable String value) {
    long position = history.size() + 2L;
    history.add(
        new Happened(
            keyspace,
            new Response.Changed(
                position,
                Bytes.utf8(key),
                value == null ? null : Bytes.utf8(value),
                new Version(position, 0),
                0,
                null)));
  }

  /** Fails all who wait. */
  void fail(ErrorCode code) {
    List<Waiting> all = waiting;
    waiting = new ArrayList<>();
    all.forEach(each -> each.responder().fail(KvException.notApplied(code, "injected failure")));
  }

  private void answer(boolean beginsNow) {
    List<Waiting> all = waiting;
    waiting = new ArrayList<>();
    for (Waiting each : all) {
      Request.Watch asked = each.request();
      long from = WatchToken.decode(asked.token()).positions().index(GROUP);
      List<Response.Changed> found =
          history.stream()
              .filter(one -> from > 0 && one.keyspace().equals(asked.keyspace()))
              .map(Happened::changed)
              .filter(one -> one.position() > from && asked.range().contains(one.key()))
              .toList();
      if (found.isEmpty() && !(beginsNow && asked.token().isEmpty())) {
        waiting.add(each);
      } else {
        long reached = history.size() + 1L;
        each.responder()
            .answer(
                new Response.Changes(
                    KEYSPACE, List.of(new Response.Changes.Part(GROUP, reached, found))),
                true);
      }
    }
  }
}
