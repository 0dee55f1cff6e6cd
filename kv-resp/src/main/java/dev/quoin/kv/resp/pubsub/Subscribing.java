package dev.quoin.kv.resp.pubsub;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.netty.text.Step;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespAsk;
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
 * {@code SUBSCRIBE channel…} and {@code PSUBSCRIBE pattern…}: all of them or none. The reply comes
 * when the node watches what they concern, so that no change behind it is missed.
 */
public final class Subscribing {
  /**
   * So many watches see only what somebody listens to; those after them see their whole keyspace,
   * so that many subscriptions are not as many watches.
   */
  private static final int MAX_NARROW = 16;

  private final Subscriber session;
  private final Subscriptions subscriptions;
  private final boolean arePatterns;
  private final List<Subscription> wanted = new ArrayList<>();

  /** Who is to hear what, once all watches have begun. */
  private final Map<KeyspaceWatch, List<Subscription>> listeners = new LinkedHashMap<>();

  private final Map<String, List<KeyspaceWatch>> made = new HashMap<>();
  private final Queue<KeyspaceWatch> toBegin = new ArrayDeque<>();
  private final Map<KeyspaceWatch, Response.Changes> begun = new LinkedHashMap<>();
  private Response.@Nullable Failed refused;

  private Subscribing(Subscriber session, boolean arePatterns) {
    this.session = session;
    this.subscriptions = session.subscriptions();
    this.arePatterns = arePatterns;
  }

  public static Step start(RespArguments arguments, Subscriber session, boolean arePatterns) {
    int count = session.subscriptions().count() + arguments.count() - 1;
    if (count > Subscriptions.MAX) {
      return RespErrors.reply(
          "ERR subscriptions: " + count + " (expected: <= " + Subscriptions.MAX + ")");
    }
    Subscribing command = new Subscribing(session, arePatterns);
    for (Bytes name : arguments.bytes(1, arguments.count())) {
      command.wanted.add(Subscription.of(name, arePatterns, session));
    }
    if (!session.subscriptions().hasRoom(command.wanted)) {
      return RespErrors.noRoom(session.subscriptions().connection());
    }
    return command.wanted.stream().allMatch(each -> each.keyspace() != null)
        ? command.place(List.of())
        : RespAsk.alone(
            new Request.ListKeyspaces(),
            Response.class,
            (response, out) ->
                response instanceof Response.Names names
                    ? command.place(names.names())
                    : command.fail(response));
  }

  /** Finds or makes a watch for each; a pattern may concern all keyspaces. */
  private Step place(Collection<String> existing) {
    Set<String> all = new TreeSet<>(existing);
    all.remove(Identity.ACCOUNTS);
    // Those that are used next may have nothing in them yet.
    all.add(subscriptions.connection().defaultKeyspace());
    all.add(session.keyspace());
    Set<Bytes> known = new HashSet<>(subscriptions.named(arePatterns).keySet());
    for (Subscription each : wanted) {
      if (known.add(each.name())) {
        for (String keyspace : each.keyspace() == null ? all : Set.of(each.keyspace())) {
          listeners
              .computeIfAbsent(watch(keyspace, each.range()), its -> new ArrayList<>())
              .add(each);
        }
      }
    }
    return next();
  }

  private KeyspaceWatch watch(String keyspace, KeyRange range) {
    List<KeyspaceWatch> its =
        made.computeIfAbsent(keyspace, none -> new ArrayList<>(subscriptions.watches(keyspace)));
    for (KeyspaceWatch watch : its) {
      if (watch.covers(range)) {
        return watch;
      }
    }
    KeyRange seen = its.size() < MAX_NARROW ? range : KeyRange.all();
    KeyspaceWatch watch = new KeyspaceWatch(subscriptions, keyspace, seen);
    its.add(watch);
    toBegin.add(watch);
    return watch;
  }

  /** Asks from where the next watch begins, or ends the command. */
  private Step next() {
    KeyspaceWatch watch = toBegin.poll();
    if (watch == null) {
      return refused == null || areAllHeard() ? (Step.Reply) this::confirm : fail(refused);
    }
    return RespAsk.alone(
        watch.request(),
        Response.class,
        (response, out) -> {
          if (response instanceof Response.Changes changes) {
            begun.put(watch, changes);
          } else if (response instanceof Response.Failed failed && isLeftOut(watch, failed)) {
            listeners.remove(watch);
            refused = failed;
          } else {
            return fail(response);
          }
          return next();
        });
  }

  /** A pattern for all keyspaces is for those that one may read, and that can be watched. */
  private boolean isLeftOut(KeyspaceWatch watch, Response.Failed failed) {
    return !failed.code().isRetryable()
        && listeners.getOrDefault(watch, List.of()).stream()
            .allMatch(each -> each.keyspace() == null);
  }

  private boolean areAllHeard() {
    Set<Bytes> heard = new HashSet<>(subscriptions.named(arePatterns).keySet());
    listeners.values().forEach(some -> some.forEach(each -> heard.add(each.name())));
    return wanted.stream().allMatch(each -> heard.contains(each.name()));
  }

  private Step fail(Response response) {
    subscriptions.settle();
    return RespErrors.reply(
        response instanceof Response.Failed failed
            ? RespErrors.of(failed)
            : RespErrors.unexpected(response));
  }

  private void confirm(ByteBuf out) {
    for (Subscription each : wanted) {
      subscriptions.named(arePatterns).putIfAbsent(each.name(), each);
      subscriptions.confirm(arePatterns ? "psubscribe" : "subscribe", each.name(), session, out);
    }
    subscriptions.settle();
    listeners.forEach(subscriptions::listen);
    begun.forEach(KeyspaceWatch::begin);
  }
}
