package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.resp.codec.TimedCommand;
import dev.quoin.kv.resp.command.RespCommand.Keys;
import dev.quoin.kv.resp.transaction.QueuedCommand;
import dev.quoin.kv.resp.transaction.RespTransaction;
import dev.quoin.kv.resp.transaction.TransactionPlan;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * MULTI, EXEC, DISCARD, WATCH and UNWATCH. The commands between MULTI and EXEC become one {@link
 * Request.Transact}. Unlike in Redis, if one command fails, none is applied. A command that cannot
 * be part of a transaction is rejected when it is queued, and EXEC then aborts.
 */
final class TransactionCommands {
  static final List<RespCommand> ALL =
      List.of(
          of("MULTI", 1, Keys.NONE, "Starts a transaction.", TransactionCommands::multi),
          of("EXEC", 1, Keys.NONE, "Executes a transaction.", TransactionCommands::exec),
          of("DISCARD", 1, Keys.NONE, "Discards a transaction.", TransactionCommands::discard),
          of("WATCH", -2, Keys.ALL, "Aborts EXEC if keys change.", TransactionCommands::watch),
          of("UNWATCH", 1, Keys.NONE, "Stops watching all keys.", TransactionCommands::unwatch));

  private static final String SUPPORTED =
      "get, set and the other string, hash and expiry commands on one key, mget, mset, del, exists,"
          + " type, dump and restore";

  private TransactionCommands() {}

  private static RespCommand of(
      String name, int arity, Keys keys, String summary, RespCommand.Body body) {
    return new RespCommand(name, arity, "fast", keys, "transactions", summary, body);
  }

  /** Returns whether a command runs immediately inside MULTI instead of being queued. */
  static boolean runsInsideMulti(RespCommand command) {
    return ALL.contains(command) || ConnectionCommands.isQuitOrReset(command);
  }

  /** Queues a command until EXEC, or rejects it. */
  static Step queue(RespCommand command, RespArguments arguments, RespSession session) {
    RespTransaction transaction = session.transaction();
    QueuedCommand queued = null;
    if (QueuedCommand.isSupported(command.name(), command.group())) {
      Step standalone = command.body().start(arguments, session);
      if (!(standalone instanceof Step.Call callStep)) {
        // The arguments are invalid, and the step is the error reply.
        transaction.refuse();
        return standalone;
      }
      queued = QueuedCommand.of(command.name(), callStep, arguments, session.keyspace(), session);
    }
    if (queued == null) {
      transaction.refuse();
      return RespErrors.reply(
          "ERR this %s command is not supported in a transaction; the supported commands are %s"
              .formatted(command.name().toLowerCase(Locale.ROOT), SUPPORTED));
    }
    if (!transaction.add(queued, arguments)) {
      transaction.refuse();
      return RespErrors.overloaded(session.connection);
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
    boolean isWatchFailed = transaction.isWatchFailed();
    List<QueuedCommand> queued = transaction.queued();
    List<Check> watched = transaction.watched();
    transaction.end();
    if (isRefused) {
      return RespErrors.reply("EXECABORT Transaction discarded because of previous errors.");
    } else if (isWatchFailed) {
      return (Step.Reply) out -> RespWriter.nullArray(out, session);
    }
    return TimedCommand.of(
        new TransactionPlan(session.keyspace(), watched, queued, session.clock, session).start(),
        session.clock);
  }

  private static Step watch(RespArguments arguments, RespSession session) {
    if (session.transaction().isBegun()) {
      return RespErrors.reply("ERR WATCH inside MULTI is not allowed");
    }
    return ChunkedRead.of(
        session.keyspace(),
        arguments.bytes(1, arguments.count()),
        null,
        new Watch(session, session.keyspace()));
  }

  /** Records the versions of the keys given to WATCH. */
  private static final class Watch implements ChunkedRead.Reader {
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
        fail(0, RespErrors.of(session.connection.memory().overloaded()), out);
      }
    }

    @Override
    public void fail(int from, String error, ByteBuf out) {
      session.transaction().markWatchFailed();
      RespWriter.error(out, error);
    }
  }

  /** Inside MULTI, UNWATCH is queued and has no effect, as in Redis: EXEC still checks the keys. */
  private static Step unwatch(RespArguments arguments, RespSession session) {
    RespTransaction transaction = session.transaction();
    if (!transaction.isBegun()) {
      transaction.end();
      return (Step.Reply) RespWriter::ok;
    }
    transaction.add(new QueuedCommand(List.of(), (_, out) -> RespWriter.ok(out)), arguments);
    return (Step.Reply) out -> RespWriter.status(out, "QUEUED");
  }
}
