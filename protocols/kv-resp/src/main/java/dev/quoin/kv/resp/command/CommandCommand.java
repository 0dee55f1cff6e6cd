package dev.quoin.kv.resp.command;

import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespWriter;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** {@code COMMAND [COUNT | INFO name… | DOCS name…]}: describes the supported commands. */
final class CommandCommand {
  private CommandCommand() {}

  static Step start(RespArguments arguments, RespSession session) {
    if (arguments.count() == 1) {
      return infos(RespCommands.all(), session);
    }
    if (arguments.is(1, "COUNT")) {
      return (Step.Reply) out -> RespWriter.integer(out, RespCommands.all().size());
    }
    boolean docs = arguments.is(1, "DOCS");
    if (!docs && !arguments.is(1, "INFO")) {
      return ServerCommands.unknownSubcommand(arguments);
    }
    List<@Nullable RespCommand> named = new ArrayList<>(RespCommands.all());
    if (arguments.count() > 2) {
      named.clear();
      for (int i = 2; i < arguments.count(); i++) {
        named.add(RespCommands.named(arguments.text(i, 64).toUpperCase(Locale.ROOT)));
      }
    }
    return docs
        ? docs(named.stream().filter(Objects::nonNull).toList(), session)
        : infos(named, session);
  }

  private static Step.Reply infos(
      List<? extends @Nullable RespCommand> commands, RespSession session) {
    return out -> {
      RespWriter.array(out, commands.size());
      for (RespCommand command : commands) {
        if (command == null) {
          RespWriter.nullBulk(out, session);
        } else {
          info(command, out);
        }
      }
    };
  }

  private static void info(RespCommand command, ByteBuf out) {
    RespWriter.array(out, 6);
    RespWriter.bulk(out, command.name().toLowerCase(Locale.ROOT));
    RespWriter.integer(out, command.arity());
    RespWriter.array(out, 1);
    RespWriter.status(out, command.kind());
    RespWriter.integer(out, command.keys().first());
    RespWriter.integer(out, command.keys().last());
    RespWriter.integer(out, command.keys().step());
  }

  private static Step.Reply docs(List<RespCommand> commands, RespSession session) {
    return out -> {
      RespWriter.map(out, session, commands.size());
      for (RespCommand command : commands) {
        RespWriter.bulk(out, command.name().toLowerCase(Locale.ROOT));
        RespWriter.map(out, session, 2);
        RespWriter.entry(out, "summary", command.summary());
        RespWriter.entry(out, "group", command.group());
      }
    };
  }
}
