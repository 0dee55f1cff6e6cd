package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.command.RespCommand.Keys;
import dev.quoin.kv.resp.pubsub.SubscribeCommand;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * SUBSCRIBE, PSUBSCRIBE, UNSUBSCRIBE and PUNSUBSCRIBE. The only channels are those of keyspace
 * notifications, so PUBLISH is rejected.
 */
final class SubscriptionCommands {
  private static final String NO_CHANNELS =
      "ERR PUBLISH is not supported; the only channels are keyspace notifications";

  static final List<RespCommand> ALL =
      List.of(
          of(
              "SUBSCRIBE",
              -2,
              "Subscribes to channels.",
              (a, s) -> SubscribeCommand.start(a, s, false)),
          of(
              "PSUBSCRIBE",
              -2,
              "Subscribes to channel patterns.",
              (a, s) -> SubscribeCommand.start(a, s, true)),
          of("UNSUBSCRIBE", -1, "Unsubscribes from channels.", (a, s) -> unsubscribe(a, s, false)),
          of(
              "PUNSUBSCRIBE",
              -1,
              "Unsubscribes from channel patterns.",
              (a, s) -> unsubscribe(a, s, true)),
          of("PUBLISH", 3, "Not supported.", (a, s) -> RespErrors.reply(NO_CHANNELS)));

  private static final Set<String> ALLOWED_WHILE_SUBSCRIBED =
      Set.of("SUBSCRIBE", "PSUBSCRIBE", "UNSUBSCRIBE", "PUNSUBSCRIBE", "PING", "QUIT", "RESET");

  private SubscriptionCommands() {}

  private static RespCommand of(String name, int arity, String summary, RespCommand.Body body) {
    return new RespCommand(name, arity, "fast", Keys.NONE, "pubsub", summary, body);
  }

  /** Returns an error reply if RESP2 subscriber mode forbids the command, and otherwise null. */
  static Step.@Nullable Reply refusal(RespCommand command) {
    return ALLOWED_WHILE_SUBSCRIBED.contains(command.name())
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
