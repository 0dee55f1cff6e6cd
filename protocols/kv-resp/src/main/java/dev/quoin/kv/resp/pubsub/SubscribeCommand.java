package dev.quoin.kv.resp.pubsub;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespCall;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Identity;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * {@code SUBSCRIBE channel…} and {@code PSUBSCRIBE pattern…}, which succeed or fail as a whole. The
 * reply is sent only after the watches have their start positions, so the client misses no change
 * made after the reply.
 */
public final class SubscribeCommand {
  /**
   * The maximum number of range-limited watches per keyspace and connection. The next watch covers
   * the whole keyspace, which bounds the number of watches.
   */
  private static final int MAX_RANGE_WATCHES = 16;

  private final Subscriber session;
  private final Subscriptions subscriptions;
  private final boolean arePatterns;
  private final List<Subscription> wanted = new ArrayList<>();

  /** The subscriptions to attach to each watch once all watches have started. */
  private final Map<KeyspaceWatch, List<Subscription>> listeners = new LinkedHashMap<>();

  private final Map<String, List<KeyspaceWatch>> watchesByKeyspace = new HashMap<>();
  private final Queue<KeyspaceWatch> toStart = new ArrayDeque<>();
  private final Map<KeyspaceWatch, Response.Changes> begun = new LinkedHashMap<>();
  private Response.@Nullable Failed refused;

  private SubscribeCommand(Subscriber session, boolean arePatterns) {
    this.session = session;
    this.subscriptions = session.subscriptions();
    this.arePatterns = arePatterns;
  }

  public static Step start(RespArguments arguments, Subscriber session, boolean arePatterns) {
    int count = session.subscriptions().count() + arguments.count() - 1;
    if (count > Subscriptions.MAX) {
      return RespErrors.reply(
          "ERR too many subscriptions: " + count + " (the limit is " + Subscriptions.MAX + ")");
    }
    SubscribeCommand command = new SubscribeCommand(session, arePatterns);
    for (Bytes name : arguments.bytes(1, arguments.count())) {
      command.wanted.add(Subscription.of(name, arePatterns, session));
    }
    if (!session.subscriptions().tryReserve(command.wanted)) {
      return RespErrors.overloaded(session.subscriptions().connection());
    }
    return command.wanted.stream().allMatch(each -> each.keyspace() != null)
        ? command.assignWatches(List.of())
        : RespCall.exclusive(
            new Request.ListKeyspaces(/* mayLag= */ true),
            Response.class,
            (response, out) ->
                response instanceof Response.Names names
                    ? command.assignWatches(names.names())
                    : command.fail(response));
  }

  /** Assigns each subscription to an existing or new watch; a pattern may need several. */
  private Step assignWatches(Collection<String> existing) {
    Set<String> all = new TreeSet<>(existing);
    all.remove(Identity.ACCOUNTS);
    // The default and the selected keyspace may not exist yet.
    all.add(subscriptions.connection().defaultKeyspace());
    all.add(session.keyspace());
    Set<Bytes> known = new HashSet<>(subscriptions.named(arePatterns).keySet());
    for (Subscription each : wanted) {
      if (known.add(each.name())) {
        for (String keyspace : each.keyspace() == null ? all : Set.of(each.keyspace())) {
          listeners
              .computeIfAbsent(watch(keyspace, each.range()), keyspaceWatches -> new ArrayList<>())
              .add(each);
        }
      }
    }
    return next();
  }

  private KeyspaceWatch watch(String keyspace, KeyRange range) {
    List<KeyspaceWatch> keyspaceWatches =
        watchesByKeyspace.computeIfAbsent(
            keyspace, none -> new ArrayList<>(subscriptions.watches(keyspace)));
    for (KeyspaceWatch watch : keyspaceWatches) {
      if (watch.covers(range)) {
        return watch;
      }
    }
    KeyRange seen = keyspaceWatches.size() < MAX_RANGE_WATCHES ? range : KeyRange.all();
    KeyspaceWatch watch = new KeyspaceWatch(subscriptions, keyspace, seen);
    keyspaceWatches.add(watch);
    toStart.add(watch);
    return watch;
  }

  /** Requests the start position of the next new watch, or completes the command. */
  private Step next() {
    KeyspaceWatch watch = toStart.poll();
    if (watch == null) {
      return refused == null || areAllCovered() ? (Step.Reply) this::confirm : fail(refused);
    }
    return RespCall.exclusive(
        watch.request(),
        Response.class,
        (response, out) -> {
          if (response instanceof Response.Changes changes) {
            begun.put(watch, changes);
          } else if (response instanceof Response.Failed failed && isSkippable(watch, failed)) {
            listeners.remove(watch);
            refused = failed;
          } else {
            return fail(response);
          }
          return next();
        });
  }

  /**
   * Returns whether a failed watch can be skipped. Patterns that span all keyspaces skip those that
   * the user cannot read or that do not support watches.
   */
  private boolean isSkippable(KeyspaceWatch watch, Response.Failed failed) {
    return !failed.code().isRetryable()
        && listeners.getOrDefault(watch, List.of()).stream()
            .allMatch(each -> each.keyspace() == null);
  }

  private boolean areAllCovered() {
    Set<Bytes> covered = new HashSet<>(subscriptions.named(arePatterns).keySet());
    listeners.values().forEach(some -> some.forEach(each -> covered.add(each.name())));
    return wanted.stream().allMatch(each -> covered.contains(each.name()));
  }

  private Step fail(Response response) {
    subscriptions.updateReservation();
    return RespErrors.reply(RespErrors.of(response));
  }

  private void confirm(ByteBuf out) {
    for (Subscription each : wanted) {
      subscriptions.named(arePatterns).putIfAbsent(each.name(), each);
      subscriptions.confirm(arePatterns ? "psubscribe" : "subscribe", each.name(), session, out);
    }
    subscriptions.updateReservation();
    listeners.forEach(subscriptions::listen);
    begun.forEach(KeyspaceWatch::begin);
  }
}
