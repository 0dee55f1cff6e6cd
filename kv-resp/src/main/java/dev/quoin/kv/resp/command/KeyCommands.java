package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.netty.text.Step;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespAsk;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.resp.command.RespCommand.Keys;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Identity;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Keys whatever their values: DEL, EXISTS, TYPE, KEYS, SCAN, DBSIZE, FLUSHDB, FLUSHALL. */
final class KeyCommands {
  private static final int DELETES_AT_A_TIME = 128;

  private static final Keys PAIR = new Keys(1, 2, 1);

  static final List<RespCommand> ALL =
      List.of(
          of("DEL", -2, "write", Keys.ALL, "Removes keys.", KeyCommands::del),
          of("EXISTS", -2, "readonly", Keys.ALL, "Counts which keys are.", KeyCommands::exists),
          of("UNLINK", -2, "write", Keys.ALL, "Removes keys.", KeyCommands::del),
          of("TOUCH", -2, "readonly", Keys.ALL, "Counts which keys are.", KeyCommands::exists),
          of("TYPE", 2, "readonly", Keys.ONE, "Tells what a key holds.", KeyCommands::type),
          of("COPY", -3, "write", PAIR, "Copies the value of a key.", MoveCommands::copy),
          of("RENAME", 3, "write", PAIR, "Gives a key another name.", MoveCommands::rename),
          of("RENAMENX", 3, "write", PAIR, "Renames a key if it can.", MoveCommands::renameNx),
          of("RANDOMKEY", 1, "readonly", Keys.NONE, "Returns some key.", RandomKey::start),
          of("KEYS", 2, "readonly", Keys.NONE, "Lists keys by a pattern.", KeyList::start),
          of("FLUSHDB", -1, "write", Keys.NONE, "Removes all keys.", KeyCommands::flush),
          of("FLUSHALL", -1, "write", Keys.NONE, "Empties all keyspaces.", KeyCommands::flushAll),
          of("DBSIZE", 1, "readonly", Keys.NONE, "Counts all keys.", KeyCommands::dbsize),
          of("SCAN", -2, "readonly", Keys.NONE, "Goes through the keys.", ScanCommand::start));

  private KeyCommands() {}

  private static RespCommand of(
      String name, int arity, String kind, Keys keys, String summary, RespCommand.Body body) {
    return new RespCommand(name, arity, kind, keys, "generic", summary, body);
  }

  private static Step dbsize(RespArguments arguments, RespSession session) {
    return counted(new Request.Count(session.keyspace(), KeyRange.all()));
  }

  private static Step counted(Request request) {
    return new RespAsk<>(
        request,
        Response.Counted.class,
        (counted, out) -> {
          RespWriter.integer(out, counted.count());
          return null;
        });
  }

  private static Step del(RespArguments arguments, RespSession session) {
    List<Request> deletes =
        arguments.bytes(1, arguments.count()).stream()
            .<Request>map(key -> new Request.Delete(session.keyspace(), key, DeleteOptions.ALWAYS))
            .toList();
    return deletes.size() == 1
        ? counted(deletes.get(0))
        : ifAllowed(deletes, session, del(deletes, 0, 0));
  }

  /** Rejects a command of several requests as a whole if the caller may not make one of them. */
  private static Step ifAllowed(List<Request> requests, RespSession session, Step first) {
    KvException why = session.connection.authorize(requests);
    return why == null ? first : RespErrors.reply(RespErrors.of(Response.Failed.of(why)));
  }

  private static Step.Ask del(List<Request> deletes, int from, long before) {
    int to = Math.min(deletes.size(), from + DELETES_AT_A_TIME);
    return new RespAsk<>(
        new Request.Many(deletes.subList(from, to)),
        Response.Many.class,
        (many, out) -> {
          long removed = before;
          Response wrong = null;
          for (Response response : many.responses()) {
            if (response instanceof Response.Counted counted) {
              removed += counted.count();
            } else if (wrong == null || isInDoubt(response)) {
              wrong = response;
            }
          }
          if (wrong != null) {
            return refuse(wrong, removed, out);
          }
          if (to < deletes.size()) {
            return del(deletes, to, removed);
          }
          RespWriter.integer(out, removed);
          return null;
        });
  }

  private static boolean isInDoubt(Response response) {
    return response instanceof Response.Failed failed && failed.outcome() != Outcome.NOT_APPLIED;
  }

  /** Tells of a key that was not removed; if others were, nobody may take it for nothing done. */
  private static @Nullable Step refuse(Response response, long removed, ByteBuf out) {
    if (!(response instanceof Response.Failed failed)) {
      RespWriter.error(out, RespErrors.unexpected(response));
    } else if (removed == 0 || isInDoubt(failed)) {
      RespWriter.error(out, RespErrors.of(failed));
    } else {
      RespWriter.error(
          out, RespErrors.of(RespErrors.partial(removed + " keys were removed, then", failed)));
    }
    return null;
  }

  private static Step type(RespArguments arguments, RespSession session) {
    return StringCommands.read(
        session.keyspace(),
        arguments.bytes(1),
        (entry, out) -> RespWriter.status(out, entry == null ? "none" : "string"));
  }

  private static boolean isFlush(RespArguments arguments) {
    return arguments.count() == 1
        || (arguments.count() == 2 && (arguments.is(1, "ASYNC") || arguments.is(1, "SYNC")));
  }

  private static Step flush(RespArguments arguments, RespSession session) {
    return isFlush(arguments)
        ? flush(List.of(session.keyspace()), session)
        : RespErrors.reply(RespErrors.SYNTAX);
  }

  private static Step flushAll(RespArguments arguments, RespSession session) {
    return isFlush(arguments)
        ? new RespAsk<>(
            new Request.ListKeyspaces(),
            Response.Names.class,
            (names, out) ->
                flush(
                    names.names().stream().filter(name -> !name.equals(Identity.ACCOUNTS)).toList(),
                    session))
        : RespErrors.reply(RespErrors.SYNTAX);
  }

  private static Step flush(List<String> keyspaces, RespSession session) {
    List<Request> removals =
        keyspaces.stream()
            .<Request>map(name -> new Request.DeleteRange(name, KeyRange.all()))
            .toList();
    return ifAllowed(removals, session, flush(removals, 0));
  }

  /** Removes all entries step by step, from one keyspace on; others may write meanwhile. */
  private static Step flush(List<Request> removals, int at) {
    return at == removals.size()
        ? (Step.Reply) RespWriter::ok
        : new RespAsk<>(
            removals.get(at),
            Response.Removed.class,
            (removed, out) -> flush(removals, removed.more() ? at : at + 1));
  }

  private static Step exists(RespArguments arguments, RespSession session) {
    return ReadInParts.of(session, arguments.bytes(1, arguments.count()), new Count());
  }

  /** The reply of an EXISTS. */
  private static final class Count implements ReadInParts.Reader {
    private long present;

    @Override
    public void read(List<Bytes> next, Map<Bytes, Entry> found, ByteBuf out) {
      present += next.stream().filter(found::containsKey).count();
    }

    @Override
    public void end(ByteBuf out) {
      RespWriter.integer(out, present);
    }

    @Override
    public void fail(int from, String error, ByteBuf out) {
      RespWriter.error(out, error);
    }
  }
}
