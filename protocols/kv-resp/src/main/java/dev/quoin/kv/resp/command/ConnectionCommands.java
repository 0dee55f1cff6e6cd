package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.listener.text.Login;
import dev.quoin.kv.listener.text.Step;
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
 * Connection commands: PING, ECHO, HELLO, AUTH, SELECT, CLIENT, RESET and QUIT. A change of
 * protocol version takes effect when the command's reply is written, not when it is parsed.
 */
final class ConnectionCommands {
  static final List<RespCommand> ALL =
      List.of(
          of("PING", -1, "Returns PONG or the given message.", ConnectionCommands::ping),
          of("ECHO", 2, "Returns the given message.", ConnectionCommands::echo),
          of("HELLO", -1, "Selects RESP2 or RESP3.", ConnectionCommands::hello),
          of("AUTH", -2, "Authenticates the connection.", ConnectionCommands::auth),
          of("SELECT", 2, "Selects a keyspace.", ConnectionCommands::select),
          of(
              "CLIENT",
              -2,
              "Gets or sets properties of the connection.",
              ConnectionCommands::client),
          of("RESET", 1, "Resets the connection to its initial state.", ConnectionCommands::reset),
          of("QUIT", -1, "Closes the connection.", (a, s) -> (Step.FinalReply) RespWriter::ok));

  private static final Set<String> ALLOWED_BEFORE_AUTH = Set.of("AUTH", "HELLO", "RESET", "QUIT");

  /** The maximum length of a client name, which stays in memory until the connection closes. */
  static final int MAX_NAME_BYTES = 256;

  /** Longer than any password or token that a node accepts. */
  private static final int MAX_PASSWORD_BYTES = 16 << 10;

  private ConnectionCommands() {}

  private static RespCommand of(String name, int arity, String summary, RespCommand.Body body) {
    return new RespCommand(name, arity, "fast", Keys.NONE, "connection", summary, body);
  }

  private static Step ping(RespArguments arguments, RespSession session) {
    if (session.isSubscriberMode() && arguments.count() <= 2) {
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
      case 2 -> echo(arguments, session);
      default -> RespErrors.wrongArity("ping");
    };
  }

  private static Step echo(RespArguments arguments, RespSession session) {
    Bytes message = arguments.bytes(1);
    return (Step.Reply) out -> RespWriter.bulk(out, message);
  }

  static boolean isAllowedBeforeAuth(RespCommand command) {
    return ALLOWED_BEFORE_AUTH.contains(command.name());
  }

  /** Returns whether a command is QUIT or RESET, which run immediately even inside MULTI. */
  static boolean isQuitOrReset(RespCommand command) {
    return command.name().equals("QUIT") || command.name().equals("RESET");
  }

  private static Step reset(RespArguments arguments, RespSession session) {
    session.replies().setEnabled(true);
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
      case 3 -> isDefaultUser(arguments, 1) ? (Step.Reply) RespWriter::ok : wrongPassword();
      default -> RespErrors.reply(RespErrors.SYNTAX);
    };
  }

  /** Returns whether the user is "default", who needs no password when authentication is off. */
  private static boolean isDefaultUser(RespArguments arguments, int user) {
    return arguments.text(user, MAX_NAME_BYTES).equals("default");
  }

  private static Step.Reply wrongPassword() {
    return RespErrors.reply(RespErrors.WRONG_PASSWORD);
  }

  private static Step login(Bytes name, Bytes password, RespSession session, Step.Reply success) {
    if (name.length() > MAX_NAME_BYTES || password.length() > MAX_PASSWORD_BYTES) {
      return wrongPassword();
    }
    Credentials credentials = new Credentials(name.toUtf8(), password.toUtf8());
    return new Login(
        session.connection,
        credentials,
        (response, out) -> {
          if (!(response instanceof Response.Failed failed)) {
            success.writeTo(out);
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
    boolean requiresAuth = session.connection.handler().asksForIdentity();
    int user = 0;
    Bytes name = null;
    for (int i = 2; i < arguments.count(); i++) {
      if (arguments.is(i, "AUTH") && i + 2 < arguments.count()) {
        if (!requiresAuth && !isDefaultUser(arguments, i + 1)) {
          return wrongPassword();
        }
        user = i + 1;
        i += 2;
        continue;
      }
      if (!arguments.is(i, "SETNAME") || i + 1 == arguments.count()) {
        return RespErrors.reply("ERR Syntax error in HELLO option '" + arguments.text(i, 64) + "'");
      }
      Step.Reply refusal = checkName(arguments, ++i);
      if (refusal != null) {
        return refusal;
      }
      name = arguments.bytes(i);
    }
    Bytes chosen = name;
    Step.Reply success =
        out -> {
          if (version != null) {
            session.setResp3(version == 3);
          }
          if (chosen != null) {
            session.name(chosen);
          }
          greet(session, out);
        };
    if (requiresAuth && user != 0) {
      return login(arguments.bytes(user), arguments.bytes(user + 1), session, success);
    }
    return session.connection.login().needsAuthentication()
        ? RespErrors.reply(
            "NOAUTH HELLO must be called with the client already authenticated, otherwise the"
                + " HELLO <proto> AUTH <user> <pass> option can be used to authenticate the client"
                + " and select the RESP protocol version at the same time")
        : success;
  }

  private static void greet(RespSession session, ByteBuf out) {
    RespWriter.map(out, session, 7);
    RespWriter.entry(out, "server", "quoin");
    RespWriter.entry(out, "version", RespSession.REDIS_VERSION);
    RespWriter.entry(out, "proto", session.isResp3() ? 3 : 2);
    RespWriter.entry(out, "id", session.id);
    RespWriter.entry(out, "mode", "standalone");
    RespWriter.entry(out, "role", "master");
    RespWriter.bulk(out, "modules");
    RespWriter.array(out, 0);
  }

  /** Takes effect at parse time, because later commands are parsed with the new keyspace. */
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
      return RespErrors.wrongArity("client|" + subcommand.toLowerCase(Locale.ROOT));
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
    Step.Reply refusal = checkName(arguments, 2);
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

  /** Takes effect at parse time, because later commands get their reply mode when parsed. */
  private static Step reply(RespArguments arguments, RespSession session) {
    if (arguments.is(2, "ON")) {
      session.replies().setEnabled(true);
      return (Step.Reply) RespWriter::ok;
    }
    if (arguments.is(2, "OFF")) {
      session.replies().setEnabled(false);
    } else if (arguments.is(2, "SKIP")) {
      session.replies().skipNext();
    } else {
      return RespErrors.reply(RespErrors.SYNTAX);
    }
    return (Step.Reply) out -> {};
  }

  private static void writeName(RespSession session, ByteBuf out) {
    RespWriter.bulkOrNull(out, session, session.name().isEmpty() ? null : session.name());
  }

  /** Returns an error reply if the argument is not a valid client name, and otherwise null. */
  private static Step.@Nullable Reply checkName(RespArguments arguments, int index) {
    int length = arguments.length(index);
    if (length > MAX_NAME_BYTES) {
      return RespErrors.reply(
          "ERR client name is too long: "
              + length
              + " bytes (the limit is "
              + MAX_NAME_BYTES
              + ")");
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
