package dev.quoin.kv.resp.command;

import dev.quoin.kv.listener.text.Dialect;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.resp.codec.CommandException;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespDecoder;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.codec.RespProtocolException;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.resp.transaction.RespTransaction;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Decodes and starts the commands of one RESP connection. */
public final class RespDialect implements Dialect {
  /** The maximum number of bytes of an unknown command that its error echoes, as in Redis. */
  private static final int SHOWN_BYTES = 128;

  private static final List<String> SCRIPT_COMMANDS =
      List.of("EVAL", "EVALSHA", "EVAL_RO", "EVALSHA_RO");

  private final RespDecoder decoder;
  private final RespSession session;
  private final ReplyMode replies;

  public RespDialect(RespSession session, int maxCommandBytes) {
    this.session = session;
    this.replies = session.replies();
    this.decoder = new RespDecoder(maxCommandBytes);
    session.connection.login().closeWhenLoginEnds(() -> !session.transaction().isActive());
  }

  @Override
  public @Nullable Step next(ByteBuf in, boolean ended) {
    try {
      while (decoder.decode(in)) {
        RespArguments arguments = decoder.arguments();
        Step step = arguments.count() == 0 ? null : replies.apply(start(arguments));
        decoder.skip(in);
        if (step != null) {
          return step;
        }
      }
      return null;
    } catch (RespProtocolException e) {
      return (Step.FinalReply)
          out -> RespWriter.error(out, "ERR Protocol error: " + e.getMessage());
    }
  }

  @Override
  public boolean hasPush() {
    return session.subscriptions().hasPush();
  }

  @Override
  public void writePush(ByteBuf out) {
    session.subscriptions().writePush(session, out);
  }

  private Step start(RespArguments arguments) {
    replies.next();
    RespCommand command = RespCommands.of(arguments);
    if (command == null) {
      session.transaction().refuse();
      return RespErrors.reply(unknown(arguments));
    }
    boolean hasLoginEnded = session.connection.login().hasLoginEnded();
    if ((hasLoginEnded || session.connection.login().needsAuthentication())
        && !ConnectionCommands.isAllowedBeforeAuth(command)) {
      session
          .connection
          .handler()
          .rejected(command.name(), session.keyspace(), session.connection.login().client());
      return hasLoginEnded ? afterLogin(command) : RespErrors.reply(RespErrors.NO_AUTH);
    }
    if (!command.takes(arguments.count())) {
      session.transaction().refuse();
      return RespErrors.wrongArity(command.name().toLowerCase(Locale.ROOT));
    }
    Step refusal = session.isSubscriberMode() ? SubscriptionCommands.refusal(command) : null;
    if (refusal != null) {
      return refusal;
    }
    boolean isQueued =
        session.transaction().isBegun() && !TransactionCommands.runsInsideMulti(command);
    try {
      return isQueued
          ? TransactionCommands.queue(command, arguments, session)
          : command.body().start(arguments, session);
    } catch (CommandException e) {
      session.transaction().refuse();
      return RespErrors.reply(e.error());
    }
  }

  /**
   * Rejects a command after the login has ended. Clients log in again only after a disconnect, but
   * some would then silently run the rest of a transaction without its WATCH or MULTI. The
   * connection therefore stays open until the client ends the transaction, or starts over after an
   * error.
   */
  private Step afterLogin(RespCommand command) {
    RespTransaction transaction = session.transaction();
    String name = command.name();
    boolean startsOver =
        name.equals("WATCH") && transaction.isWatchFailed() && !transaction.isBegun();
    if (!transaction.isActive() || startsOver) {
      return (Step.FinalReply) out -> {};
    } else if (name.equals("MULTI") && transaction.begin()) {
      return (Step.Reply) RespWriter::ok;
    }
    transaction.refuse();
    transaction.markWatchFailed();
    if (transaction.isBegun()
        ? name.equals("EXEC") || name.equals("DISCARD")
        : name.equals("UNWATCH")) {
      transaction.end();
    }
    return RespErrors.reply(RespErrors.NO_AUTH);
  }

  private static String unknown(RespArguments arguments) {
    // Redisson resends a script forever if the error begins with "ERR unknown command".
    if (SCRIPT_COMMANDS.stream().anyMatch(name -> arguments.is(0, name))) {
      return "ERR scripts are not supported; use MULTI and EXEC with WATCH instead";
    }
    StringBuilder shown = new StringBuilder();
    for (int i = 1; i < arguments.count() && shown.length() < SHOWN_BYTES; i++) {
      String argument = arguments.text(i, SHOWN_BYTES - shown.length());
      shown.append('\'').append(argument).append("' ");
    }
    return "ERR unknown command '"
        + arguments.text(0, SHOWN_BYTES)
        + "', with args beginning with: "
        + shown;
  }
}
