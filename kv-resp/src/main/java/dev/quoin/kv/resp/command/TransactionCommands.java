package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.netty.text.Step;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespAsk;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.resp.command.RespCommand.Keys;
import dev.quoin.kv.resp.transaction.QueuedCommand;
import dev.quoin.kv.resp.transaction.RespTransaction;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * MULTI, EXEC, DISCARD, WATCH, UNWATCH. What stands between MULTI and EXEC is one {@link
 * Request.Transact}: all of it is done or nothing, also where Redis would do the rest. So a command
 * that cannot be a part of that is refused at once, and EXEC then says that nothing was done.
 */
final class TransactionCommands {
  static final List<RespCommand> ALL =
      List.of(
          of("MULTI", 1, Keys.NONE, "Begins a transaction.", TransactionCommands::multi),
          of("EXEC", 1, Keys.NONE, "Carries a transaction out.", TransactionCommands::exec),
          of("DISCARD", 1, Keys.NONE, "Ends a transaction.", TransactionCommands::discard),
          of("WATCH", -2, Keys.ALL, "Has EXEC look at keys.", TransactionCommands::watch),
          of("UNWATCH", 1, Keys.NONE, "Forgets watched keys.", TransactionCommands::unwatch));

  /** The answer to a transaction of nothing, for which no node is asked. */
  private static final Response.Transacted DONE =
      new Response.Transacted(Response.Transacted.SUCCEEDED, List.of());

  private static final String POSSIBLE =
      "get, set and expire without a condition, del, incr, decr, append, getset, getdel, mget,"
          + " mset, exists, or another that reads one value";

  private TransactionCommands() {}

  private static RespCommand of(
      String name, int arity, Keys keys, String summary, RespCommand.Body body) {
    return new RespCommand(name, arity, "fast", keys, "transactions", summary, body);
  }

  /** Returns whether a command is carried out although a transaction has begun. */
  static boolean isCarriedOut(RespCommand command) {
    return ALL.contains(command) || ConnectionCommands.isEnd(command);
  }

  /** Keeps a command until EXEC, or refuses it. */
  static Step queue(RespCommand command, RespArguments arguments, RespSession session) {
    RespTransaction transaction = session.transaction();
    QueuedCommand queued = null;
    if (QueuedCommand.isPossible(command.name())) {
      Step alone = command.body().start(arguments, session);
      if (!(alone instanceof Step.Ask ask)) {
        // It is wrong, and this says why.
        transaction.refuse();
        return alone;
      }
      queued = QueuedCommand.of(command.name(), ask, arguments, session.keyspace(), session);
    }
    if (queued == null) {
      transaction.refuse();
      return RespErrors.reply(
          "ERR %s is not possible like this in a transaction (expected: %s)"
              .formatted(command.name().toLowerCase(Locale.ROOT), POSSIBLE));
    }
    if (!transaction.add(queued)) {
      transaction.refuse();
      return RespErrors.noRoom(session.connection);
    }
    return (Step.Reply) out -> RespWriter.status(out, "QUEUED");
  }

  private static Step multi(RespArguments arguments, RespSession session) {
    return session.transaction().begin()
        ? (Step.Reply) RespWriter::ok
        : RespErrors.reply("ERR MULTI calls can not be nested");
  }

  private static Step discard(RespArguments arguments, RespSession session) {
    if (!session.transaction().isBegun()) {
      return RespErrors.reply("ERR DISCARD without MULTI");
    }
    session.transaction().end();
    return (Step.Reply) RespWriter::ok;
  }

  private static Step exec(RespArguments arguments, RespSession session) {
    RespTransaction transaction = session.transaction();
    if (!transaction.isBegun()) {
      return RespErrors.reply("ERR EXEC without MULTI");
    }
    boolean isRefused = transaction.isRefused();
    boolean isLost = transaction.isLost();
    List<QueuedCommand> queued = transaction.queued();
    List<Check> watched = transaction.watched();
    transaction.end();
    if (isRefused) {
      return RespErrors.reply("EXECABORT Transaction discarded because of previous errors.");
    } else if (isLost) {
      return (Step.Reply) out -> RespWriter.noArray(out, session);
    }
    List<Request> parts = queued.stream().flatMap(command -> command.parts().stream()).toList();
    if (parts.isEmpty() && watched.isEmpty()) {
      return (Step.Reply) out -> reply(DONE, queued, session, out);
    }
    return RespAsk.alone(
        new Request.Transact(watched, parts, List.of()),
        Response.class,
        (response, out) -> {
          if (response instanceof Response.Transacted transacted) {
            reply(transacted, queued, session, out);
          } else {
            RespWriter.error(out, failure(response));
          }
          return null;
        });
  }

  private static void reply(
      Response.Transacted transacted,
      List<QueuedCommand> queued,
      RespSession session,
      ByteBuf out) {
    if (transacted.failedCheck() != Response.Transacted.SUCCEEDED) {
      RespWriter.noArray(out, session);
      return;
    }
    RespWriter.array(out, queued.size());
    int next = 0;
    for (QueuedCommand command : queued) {
      int end = next + command.parts().size();
      command.reply().write(transacted.responses().subList(next, end), out);
      next = end;
    }
  }

  /** What was certainly not done begins as in Redis, so that no client sends EXEC again alone. */
  private static String failure(Response response) {
    if (!(response instanceof Response.Failed failed)) {
      return RespErrors.unexpected(response);
    }
    return failed.outcome() == Outcome.NOT_APPLIED
        ? "EXECABORT Transaction discarded because of: " + RespErrors.of(failed)
        : RespErrors.of(failed);
  }

  private static Step watch(RespArguments arguments, RespSession session) {
    if (session.transaction().isBegun()) {
      return RespErrors.reply("ERR WATCH inside MULTI is not allowed");
    }
    return ReadInParts.of(
        session, arguments.bytes(1, arguments.count()), new Watch(session, session.keyspace()));
  }

  /** Remembers the versions of entries. */
  private static final class Watch implements ReadInParts.Reader {
    private final RespSession session;
    private final String keyspace;
    private boolean hasRoom = true;

    Watch(RespSession session, String keyspace) {
      this.session = session;
      this.keyspace = keyspace;
    }

    @Override
    public void read(List<Bytes> next, Map<Bytes, Entry> found, ByteBuf out) {
      for (Bytes key : next) {
        Entry entry = found.get(key);
        hasRoom &=
            session.transaction().watch(keyspace, key, entry == null ? null : entry.version());
      }
    }

    @Override
    public void end(ByteBuf out) {
      if (hasRoom) {
        RespWriter.ok(out);
      } else {
        fail(0, RespErrors.of(Response.Failed.of(session.connection.noRoom())), out);
      }
    }

    @Override
    public void fail(int from, String error, ByteBuf out) {
      session.transaction().lose();
      RespWriter.error(out, error);
    }
  }

  /** Within a transaction it changes nothing, as in Redis: EXEC still looks at the keys. */
  private static Step unwatch(RespArguments arguments, RespSession session) {
    RespTransaction transaction = session.transaction();
    if (!transaction.isBegun()) {
      transaction.end();
      return (Step.Reply) RespWriter::ok;
    }
    transaction.add(new QueuedCommand(List.of(), (answers, out) -> RespWriter.ok(out)));
    return (Step.Reply) out -> RespWriter.status(out, "QUEUED");
  }
}
