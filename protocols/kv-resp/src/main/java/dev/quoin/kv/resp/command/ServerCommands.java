package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.resp.codec.Glob;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.resp.command.RespCommand.Keys;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Server commands: INFO, TIME, COMMAND and CONFIG. */
final class ServerCommands {
  static final List<RespCommand> ALL =
      List.of(
          of("INFO", -1, "Returns information about the node.", InfoCommand::start),
          of("TIME", 1, "Returns the time of the node.", ServerCommands::time),
          of("COMMAND", -1, "Describes the supported commands.", CommandCommand::start),
          of("CONFIG", -2, "Returns the settings that clients query.", ServerCommands::config));

  private static final String NOTIFICATIONS = "notify-keyspace-events";

  /**
   * The settings that CONFIG GET reports: the two persistence settings that redis-benchmark prints,
   * and the Redis flags for the supported keyspace notifications.
   */
  private static final Map<String, String> SETTINGS =
      Map.of("save", "", "appendonly", "no", NOTIFICATIONS, "g$xKE");

  /** How much of the name or pattern of a setting is read. */
  private static final int MAX_SETTING_BYTES = 1 << 10;

  private ServerCommands() {}

  private static RespCommand of(String name, int arity, String summary, RespCommand.Body body) {
    return new RespCommand(name, arity, "fast", Keys.NONE, "server", summary, body);
  }

  static Step.Reply unknownSubcommand(RespArguments arguments) {
    return RespErrors.reply(
        "ERR unknown subcommand '"
            + arguments.text(1, 128)
            + "'. Try "
            + arguments.text(0).toUpperCase(Locale.ROOT)
            + " HELP.");
  }

  /** Replies with seconds and microseconds. The node's clock has a resolution of 1 ms. */
  private static Step time(RespArguments arguments, RespSession session) {
    return (Step.Reply)
        out -> {
          long millis = session.clock.wallMillis();
          RespWriter.array(out, 2);
          RespWriter.bulk(out, Long.toString(millis / 1_000));
          RespWriter.bulk(out, Long.toString(millis % 1_000 * 1_000));
        };
  }

  private static Step config(RespArguments arguments, RespSession session) {
    if (arguments.is(1, "SET")
        && arguments.count() == 4
        && arguments.text(2, MAX_SETTING_BYTES).equalsIgnoreCase(NOTIFICATIONS)) {
      // Clients send this to enable notifications, which are always enabled here.
      return (Step.Reply) RespWriter::ok;
    }
    if (!arguments.is(1, "GET")) {
      return unknownSubcommand(arguments);
    }
    if (arguments.count() < 3) {
      return RespErrors.wrongArity("config|get");
    }
    Map<String, String> matching = new TreeMap<>();
    for (int i = 2; i < arguments.count(); i++) {
      Glob pattern =
          new Glob(Bytes.utf8(arguments.text(i, MAX_SETTING_BYTES).toLowerCase(Locale.ROOT)));
      SETTINGS.forEach((name, value) -> {
        if (pattern.matches(Bytes.utf8(name))) {
          matching.put(name, value);
        }
      });
    }
    return (Step.Reply)
        out -> {
          RespWriter.map(out, session, matching.size());
          matching.forEach((name, value) -> RespWriter.entry(out, name, value));
        };
  }
}
