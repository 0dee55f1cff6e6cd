package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.netty.text.Login;
import dev.quoin.kv.netty.text.Step;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.resp.command.RespCommand.Keys;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Credentials;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The connection itself: PING, ECHO, HELLO, AUTH, SELECT, CLIENT, RESET, QUIT. What a command
 * changes about how replies look it changes when it is its turn to reply.
 */
final class ConnectionCommands {
  static final List<RespCommand> ALL =
      List.of(
          of("PING", -1, "Answers PONG, or what it was given.", ConnectionCommands::ping),
          of("ECHO", 2, "Answers what it was given.", ConnectionCommands::echo),
          of("HELLO", -1, "Chooses RESP2 or RESP3.", ConnectionCommands::hello),
          of("AUTH", -2, "Says who calls.", ConnectionCommands::auth),
          of("SELECT", 2, "Goes to a keyspace.", ConnectionCommands::select),
          of("CLIENT", -2, "Names the connection.", ConnectionCommands::client),
          of("RESET", 1, "Makes the connection as it was at first.", ConnectionCommands::reset),
          of("QUIT", -1, "Ends the connection.", (a, s) -> (Step.Farewell) RespWriter::ok));

  private static final Set<String> STRANGERS = Set.of("AUTH", "HELLO", "RESET", "QUIT");

  /** How long the name of a connection may be: it is held for as long as the connection is. */
  static final int LONGEST_NAME_BYTES = 256;

  /** Passwords are shorter than that, and tokens that a node takes. */
  private static final int LONGEST_PASSWORD_BYTES = 16 << 10;

  private ConnectionCommands() {}

  private static RespCommand of(String name, int arity, String summary, RespCommand.Body body) {
    return new RespCommand(name, arity, "fast", Keys.NONE, "connection", summary, body);
  }

  private static Step.Reply bulk(Bytes bytes) {
    return out -> RespWriter.bulk(out, bytes);
  }

  private static Step ping(RespArguments arguments, RespSession session) {
    if (session.isListener() && arguments.count() <= 2) {
      Bytes text = arguments.count() == 2 ? arguments.bytes(1) : Bytes.EMPTY;
      return (Step.Reply)
          out -> {
            RespWriter.array(out, 2);
            RespWriter.bulk(out, "pong");
            RespWriter.bulk(out, text);
          };
    }
    return switch (arguments.count()) {
      case 1 -> (Step.Reply) out -> RespWriter.status(out, "PONG");
      case 2 -> bulk(arguments.bytes(1));
      default -> RespErrors.reply("ERR wrong number of arguments for 'ping' command");
    };
  }

  private static Step echo(RespArguments arguments, RespSession session) {
    return bulk(arguments.bytes(1));
  }

  /** Returns whether a command is there for those who have not said who they are. */
  static boolean isForStrangers(RespCommand command) {
    return STRANGERS.contains(command.name());
  }

  /** Returns whether a command ends whatever the connection is in the midst of. */
  static boolean isEnd(RespCommand command) {
    return command.name().equals("QUIT") || command.name().equals("RESET");
  }

  private static Step reset(RespArguments arguments, RespSession session) {
    session.replies().turn(true);
    return (Step.Reply)
        out -> {
          session.reset();
          RespWriter.status(out, "RESET");
        };
  }

  private static Step auth(RespArguments arguments, RespSession session) {
    if (session.connection.handler().asksForIdentity() && arguments.count() <= 3) {
      Bytes name = arguments.count() == 3 ? arguments.bytes(1) : Bytes.utf8("default");
      return login(name, arguments.bytes(arguments.count() - 1), session, RespWriter::ok);
    }
    return switch (arguments.count()) {
      case 2 ->
          RespErrors.reply(
              "ERR AUTH <password> called without any password configured for the default user."
                  + " Are you sure your configuration is correct?");
      case 3 -> isWelcome(arguments, 1) ? (Step.Reply) RespWriter::ok : wrongPassword();
      default -> RespErrors.reply(RespErrors.SYNTAX);
    };
  }

  /** Without passwords there is one user, who is let in with any. */
  private static boolean isWelcome(RespArguments arguments, int user) {
    return arguments.text(user, LONGEST_NAME_BYTES).equals("default");
  }

  private static Step.Reply wrongPassword() {
    return RespErrors.reply(RespErrors.WRONG_PASSWORD);
  }

  private static Step login(Bytes name, Bytes password, RespSession session, Step.Reply welcome) {
    if (name.length() > LONGEST_NAME_BYTES || password.length() > LONGEST_PASSWORD_BYTES) {
      return wrongPassword();
    }
    Credentials credentials = new Credentials(name.toUtf8(), password.toUtf8());
    return new Login(
        session.connection,
        credentials,
        (response, out) -> {
          if (!(response instanceof Response.Failed failed)) {
            welcome.writeTo(out);
          } else if (failed.code() == ErrorCode.UNAUTHENTICATED) {
            RespWriter.error(out, RespErrors.WRONG_PASSWORD);
          } else {
            RespWriter.error(out, RespErrors.of(failed));
          }
        });
  }

  private static Step hello(RespArguments arguments, RespSession session) {
    boolean chooses = arguments.count() > 1;
    Long version = chooses ? arguments.number(1) : null;
    if (chooses && version == null) {
      return RespErrors.reply("ERR Protocol version is not an integer or out of range");
    }
    if (version != null && version != 2 && version != 3) {
      return RespErrors.reply("NOPROTO unsupported protocol version");
    }
    boolean asks = session.connection.handler().asksForIdentity();
    int user = 0;
    Bytes name = null;
    for (int i = 2; i < arguments.count(); i++) {
      if (arguments.is(i, "AUTH") && i + 2 < arguments.count()) {
        if (!asks && !isWelcome(arguments, i + 1)) {
          return wrongPassword();
        }
        user = i + 1;
        i += 2;
        continue;
      }
      if (!arguments.is(i, "SETNAME") || i + 1 == arguments.count()) {
        return RespErrors.reply("ERR Syntax error in HELLO option '" + arguments.text(i, 64) + "'");
      }
      Step.Reply refusal = refusalOfName(arguments, ++i);
      if (refusal != null) {
        return refusal;
      }
      name = arguments.bytes(i);
    }
    Bytes chosen = name;
    Step.Reply welcome =
        out -> {
          if (version != null) {
            session.speak(version == 3);
          }
          if (chosen != null) {
            session.name(chosen);
          }
          greet(session, out);
        };
    if (asks && user != 0) {
      return login(arguments.bytes(user), arguments.bytes(user + 1), session, welcome);
    }
    return session.connection.isStranger()
        ? RespErrors.reply(
            "NOAUTH HELLO must be called with the client already authenticated, otherwise the"
                + " HELLO <proto> AUTH <user> <pass> option can be used to authenticate the client"
                + " and select the RESP protocol version at the same time")
        : welcome;
  }

  private static void greet(RespSession session, ByteBuf out) {
    RespWriter.map(out, session, 7);
    RespWriter.bulk(out, "server");
    RespWriter.bulk(out, "quoin");
    RespWriter.bulk(out, "version");
    RespWriter.bulk(out, RespSession.REDIS_VERSION);
    RespWriter.bulk(out, "proto");
    RespWriter.integer(out, session.isResp3() ? 3 : 2);
    RespWriter.bulk(out, "id");
    RespWriter.integer(out, session.id);
    RespWriter.bulk(out, "mode");
    RespWriter.bulk(out, "standalone");
    RespWriter.bulk(out, "role");
    RespWriter.bulk(out, "master");
    RespWriter.bulk(out, "modules");
    RespWriter.array(out, 0);
  }

  /** Takes effect at once, as it concerns how the commands behind it are read. */
  private static Step select(RespArguments arguments, RespSession session) {
    try {
      session.select(session.keyspaceOf(arguments, 1));
    } catch (KvException e) {
      return RespErrors.reply("ERR " + e.getMessage());
    }
    return (Step.Reply) RespWriter::ok;
  }

  private static Step client(RespArguments arguments, RespSession session) {
    String subcommand = arguments.text(1, 64).toUpperCase(Locale.ROOT);
    int expected =
        switch (subcommand) {
          case "GETNAME", "ID" -> 2;
          case "SETNAME", "REPLY" -> 3;
          case "SETINFO" -> 4;
          default -> 0;
        };
    if (expected == 0) {
      return ServerCommands.unknownSubcommand(arguments);
    }
    if (arguments.count() != expected) {
      return RespErrors.reply(
          "ERR wrong number of arguments for 'client|"
              + subcommand.toLowerCase(Locale.ROOT)
              + "' command");
    }
    return switch (subcommand) {
      case "SETNAME" -> setName(arguments, session);
      case "REPLY" -> reply(arguments, session);
      case "GETNAME" -> (Step.Reply) out -> writeName(session, out);
      case "ID" -> (Step.Reply) out -> RespWriter.integer(out, session.id);
      default -> (Step.Reply) RespWriter::ok;
    };
  }

  private static Step setName(RespArguments arguments, RespSession session) {
    Step.Reply refusal = refusalOfName(arguments, 2);
    if (refusal != null) {
      return refusal;
    }
    Bytes name = arguments.bytes(2);
    return (Step.Reply)
        out -> {
          session.name(name);
          RespWriter.ok(out);
        };
  }

  /** Takes effect at once, as it concerns the replies to the commands behind it. */
  private static Step reply(RespArguments arguments, RespSession session) {
    if (arguments.is(2, "ON")) {
      session.replies().turn(true);
      return (Step.Reply) RespWriter::ok;
    }
    if (arguments.is(2, "OFF")) {
      session.replies().turn(false);
    } else if (arguments.is(2, "SKIP")) {
      session.replies().skipNext();
    } else {
      return RespErrors.reply(RespErrors.SYNTAX);
    }
    return (Step.Reply) out -> {};
  }

  private static void writeName(RespSession session, ByteBuf out) {
    if (session.name().isEmpty()) {
      RespWriter.nothing(out, session);
    } else {
      RespWriter.bulk(out, session.name());
    }
  }

  /** Returns why a connection cannot have a name, or null if it can. */
  private static Step.@Nullable Reply refusalOfName(RespArguments arguments, int index) {
    int length = arguments.length(index);
    if (length > LONGEST_NAME_BYTES) {
      return RespErrors.reply(
          "ERR client name: " + length + " bytes (expected: <= " + LONGEST_NAME_BYTES + ")");
    }
    Bytes name = arguments.bytes(index);
    for (int i = 0; i < length; i++) {
      if (name.byteAt(i) < '!' || name.byteAt(i) > '~') {
        return RespErrors.reply(
            "ERR Client names cannot contain spaces, newlines or special characters.");
      }
    }
    return null;
  }
}
