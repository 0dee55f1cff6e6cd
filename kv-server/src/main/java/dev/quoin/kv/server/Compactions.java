package dev.quoin.kv.server;

import dev.quoin.kv.server.dispatch.RequestKind;
import dev.quoin.kv.server.dispatch.RequestService;
import dev.quoin.kv.spi.message.ClusterStatus;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Executes the operator's command to compact this node's engines, and delegates all other requests.
 */
final class Compactions implements RequestService {
  private static final String RUNNING = "running";

  private final RequestService others;
  private final OpenEngines engines;
  private final Scheduler scheduler;

  /** {@link #RUNNING}, the error of the last compaction, or empty. */
  private final AtomicReference<String> state = new AtomicReference<>("");

  Compactions(RequestService others, OpenEngines engines, Scheduler scheduler) {
    this.others = others;
    this.engines = engines;
    this.scheduler = scheduler;
  }

  Map<String, String> facts() {
    String now = String.valueOf(state.get());
    return now.isEmpty() ? Map.of() : Map.of(ClusterStatus.COMPACTION_FACT, now);
  }

  @Override
  public void execute(RequestContext context, Request request, Caller caller) {
    if (!(request instanceof Request.Administer command)
        || command.action() != Request.Action.COMPACT) {
      others.execute(context, request, caller);
      return;
    }
    if (!RUNNING.equals(state.getAndSet(RUNNING))) {
      scheduler.execute(this::compact);
    }
    caller.answer(Response.Done.INSTANCE);
  }

  private void compact() {
    try {
      engines.forEach(StorageEngine::compact);
      state.set("");
    } catch (RuntimeException e) {
      state.set("failed: " + e.getMessage());
    }
  }

  @Override
  public void executeWrites(List<? extends Write> writes) {
    others.executeWrites(writes);
  }

  @Override
  public boolean takesLong(RequestKind kind) {
    return others.takesLong(kind);
  }

  @Override
  public Pages scan(RequestContext context, Request.Scan scan) {
    return others.scan(context, scan);
  }
}
