package dev.quoin.kv.resp.rewrite;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to apply rewrites of several keys in one keyspace at one instant. It reads the keys,
 * and commits their new values if they are unchanged. Increments alone need no read.
 */
final class RewriteTransaction implements RewriteBatch.Chunk {
  /**
   * The size of the values before and after the rewrites, at which the attempt leaves out the rest.
   */
  private static final long MAX_BYTES = 2 << 20;

  /** A key's state after the rewrites so far. */
  private static final class State {
    @Nullable Bytes value;
    Expiry expiry;
    boolean isChanged;

    State(@Nullable Entry found) {
      value = found == null ? null : found.value();
      expiry = found == null ? Expiry.NEVER : Expiry.KEPT;
    }
  }

  private final String keyspace;
  private boolean isNative;
  private List<Rewrite> parts;
  private Request request;
  private int answered;

  RewriteTransaction(List<Rewrite> parts) {
    this.parts = parts;
    this.keyspace = parts.get(0).keyspace();
    this.isNative = parts.stream().allMatch(part -> part.edit() != null);
    this.request =
        isNative
            ? new Request.Transact(List.of(), parts.stream().map(this::update).toList(), List.of())
            : read();
  }

  private Request read() {
    List<Bytes> keys = parts.stream().map(Rewrite::key).distinct().toList();
    return new Request.GetAll(keyspace, keys, ReadOptions.DEFAULT);
  }

  private Request update(Rewrite part) {
    return new Request.Update(keyspace, part.key(), Objects.requireNonNull(part.edit()));
  }

  @Override
  public int answered() {
    return answered;
  }

  @Override
  public Request request() {
    return request;
  }

  @Override
  public void dispatch(RequestHandler node, RequestContext context, Responder responder) {
    node.handle(context.withValidated(!request.isWrite()), request, responder);
  }

  @Override
  public @Nullable Step onResponse(Response response, ByteBuf out) {
    if (response instanceof Response.Entries found) {
      request = decide(found.entries());
      return this;
    } else if (response instanceof Response.Transacted done) {
      if (done.failedCheck() == Response.Transacted.SUCCEEDED) {
        for (int i = 0; isNative && i < parts.size(); i++) {
          parts.get(i).applied(((Response.Updated) done.responses().get(i)).number());
        }
        answer(Response.Done.INSTANCE, out);
      }
    } else if (isNative
        && response instanceof Response.Failed failed
        && failed.code() == ErrorCode.CONDITION_FAILED) {
      // An increment has met a value that is no number. Only the values show which one.
      isNative = false;
      request = read();
      return this;
    } else if (!mayHelpToSplit(response)) {
      answer(response, out);
    }
    return null;
  }

  private static boolean mayHelpToSplit(Response response) {
    return response instanceof Response.Failed failed
        && failed.outcome() == Outcome.NOT_APPLIED
        && failed.code() != ErrorCode.DEADLINE_EXCEEDED;
  }

  private void answer(Response response, ByteBuf out) {
    parts.forEach(part -> part.onResponse(response, out));
    answered = parts.size();
  }

  private Request decide(List<Entry> entries) {
    Map<Bytes, Entry> found = new HashMap<>();
    entries.forEach(entry -> found.put(entry.key(), entry));
    Map<Bytes, State> states = new LinkedHashMap<>();
    int count = 0;
    for (long bytes = 0; count < parts.size() && bytes < MAX_BYTES; count++) {
      Rewrite part = parts.get(count);
      State state = states.computeIfAbsent(part.key(), key -> new State(found.get(key)));
      Rewrite.Decision decision = part.decide(state.value);
      bytes += length(state.value) + length(decision.value());
      if (decision.value() != null || decision.deletes()) {
        state.isChanged = true;
        state.value = decision.value();
        state.expiry = decision.expiry() instanceof Expiry.Kept ? state.expiry : decision.expiry();
      }
    }
    parts = parts.subList(0, count);
    List<Check> checks = new ArrayList<>();
    List<Request> writes = new ArrayList<>();
    states.forEach((key, state) -> {
      Entry entry = found.get(key);
      checks.add(new Check.Unchanged(keyspace, key, entry == null ? null : entry.version()));
      if (state.isChanged) {
        writes.add(
            state.value == null
                ? new Request.Delete(keyspace, key, DeleteOptions.ALWAYS)
                : new Request.Put(
                    keyspace, key, state.value, PutOptions.ALWAYS.expires(state.expiry)));
      }
    });
    return new Request.Transact(checks, writes, List.of());
  }

  private static int length(@Nullable Bytes value) {
    return value == null ? 0 : value.length();
  }
}
