package dev.quoin.kv.resp.rewrite;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.RequestHandler;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The {@link Rewrite}s of all connections of a listener. Those of one key that come while another
 * one is under way wait for it, and are then carried out together, as one {@link RewriteRound}: a
 * key that many count up is written once for all who wait, and nobody loses to somebody else here.
 * Thread-safe.
 */
public final class Rewrites {
  /**
   * Where an entry is.
   *
   * @param node the node that has it: the listeners of one transport may be those of several
   * @param who whose rewrites they are: nobody writes with the rights of another one
   */
  record Place(RequestHandler node, Identity who, String keyspace, Bytes key) {}

  private final Map<Place, RewriteRound> rounds = new ConcurrentHashMap<>();

  /** Has a rewrite carried out; its responder is told when it has decided and that is written. */
  void submit(Place place, RewriteRound.Member member) {
    RewriteRound made = new RewriteRound(this, place);
    RewriteRound joined =
        rounds.compute(
            place,
            (key, running) -> {
              RewriteRound round = running == null ? made : running;
              round.join(member);
              return round;
            });
    if (joined == made) {
      made.begin();
    }
  }

  /** Returns whether a round is over, as nobody has joined it since it last looked. */
  boolean isOver(RewriteRound round) {
    return rounds.computeIfPresent(
            round.place(), (place, running) -> running.isAwaited() ? running : null)
        == null;
  }
}
