package dev.quoin.kv.resp.rewrite;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.internal.call.BusyKeys;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.RequestHandler;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Coordinates the {@link Rewrite}s of all connections. Rewrites of a key that arrive while another
 * is in flight are executed together in a {@link RewriteRound}. A hot counter is thus written once
 * for all waiting clients, and their writes do not conflict with each other. Thread-safe.
 */
public final class Rewrites {
  /**
   * Identifies the rewrites that can share a round.
   *
   * @param node the request handler; one transport may have listeners for several nodes
   * @param identity the caller, so that no write runs with another user's permissions
   */
  record Target(RequestHandler node, Identity identity, String keyspace, Bytes key) {}

  final BusyKeys busyKeys = new BusyKeys();

  private final Map<RequestHandler, RecentMap> maps = new ConcurrentHashMap<>();
  private final Map<Target, RewriteRound> rounds = new ConcurrentHashMap<>();

  RecentMap mapOf(RequestHandler node) {
    return maps.computeIfAbsent(node, _ -> new RecentMap());
  }

  /** Submits a rewrite. Its responder is called once the rewrite has been applied or has failed. */
  void submit(Target target, RewriteRound.Member member) {
    RewriteRound created = new RewriteRound(this, target);
    RewriteRound joined =
        rounds.compute(
            target,
            (key, running) -> {
              RewriteRound round = running == null ? created : running;
              round.join(member);
              return round;
            });
    if (joined == created) {
      created.begin();
    }
  }

  /** Ends the round and returns true, unless more members are waiting. */
  boolean tryFinish(RewriteRound round) {
    return rounds.computeIfPresent(
            round.target(), (target, running) -> running.hasWaiting() ? running : null)
        == null;
  }
}
