package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.netty.text.Step;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.command.RespCommand.Keys;
import dev.quoin.kv.resp.pubsub.Subscribing;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * SUBSCRIBE, PSUBSCRIBE, UNSUBSCRIBE, PUNSUBSCRIBE, for keyspace notifications: there are no other
 * channels, so PUBLISH is refused.
 */
final class SubscriptionCommands {
  private static final String NO_CHANNELS =
      "ERR there are no channels but those of keyspace notifications, which nobody else can publish"
          + " to";

  static final List<RespCommand> ALL =
      List.of(
          of("SUBSCRIBE", -2, "Listens to channels.", (a, s) -> Subscribing.start(a, s, false)),
          of("PSUBSCRIBE", -2, "Listens to patterns.", (a, s) -> Subscribing.start(a, s, true)),
          of("UNSUBSCRIBE", -1, "Ends channels, or all.", (a, s) -> unsubscribe(a, s, false)),
          of("PUNSUBSCRIBE", -1, "Ends patterns, or all.", (a, s) -> unsubscribe(a, s, true)),
          of("PUBLISH", 3, "Is refused.", (a, s) -> RespErrors.reply(NO_CHANNELS)));

  private static final Set<String> FOR_LISTENERS =
      Set.of("SUBSCRIBE", "PSUBSCRIBE", "UNSUBSCRIBE", "PUNSUBSCRIBE", "PING", "QUIT", "RESET");

  private SubscriptionCommands() {}

  private static RespCommand of(String name, int arity, String summary, RespCommand.Body body) {
    return new RespCommand(name, arity, "fast", Keys.NONE, "pubsub", summary, body);
  }

  /**
   * Returns why a connection that is there for news alone cannot have a command; null if it can.
   */
  static Step.@Nullable Reply refusal(RespCommand command) {
    return FOR_LISTENERS.contains(command.name())
        ? null
        : RespErrors.reply(
            "ERR Can't execute '%s': only (P)SUBSCRIBE / (P)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context"
                .formatted(command.name().toLowerCase(Locale.ROOT)));
  }

  private static Step unsubscribe(
      RespArguments arguments, RespSession session, boolean arePatterns) {
    List<Bytes> named = arguments.bytes(1, arguments.count());
    return (Step.Reply)
        out -> session.subscriptions().unsubscribe(named, arePatterns, session, out);
  }
}
