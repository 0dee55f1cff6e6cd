package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.internal.call.PagedCount;
import dev.quoin.kv.internal.call.RangeDeletion;
import dev.quoin.kv.internal.wire.OwnKeyspaces;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.resp.codec.Glob;
import dev.quoin.kv.resp.codec.Hash;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespCall;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.resp.command.RespCommand.Keys;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import io.netty.buffer.ByteBuf;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Generic key commands, such as DEL, EXISTS, TYPE, KEYS, SCAN, DBSIZE, FLUSHDB and FLUSHALL. */
final class KeyCommands {
  private static final Keys PAIR = new Keys(1, 2, 1);

  static final List<RespCommand> ALL =
      List.of(
          of("DEL", -2, "write", Keys.ALL, "Deletes keys.", DeleteCommand::start),
          of(
              "EXISTS",
              -2,
              "readonly",
              Keys.ALL,
              "Counts the given keys that exist.",
              KeyCommands::exists),
          of("UNLINK", -2, "write", Keys.ALL, "Deletes keys.", DeleteCommand::start),
          of(
              "TOUCH",
              -2,
              "readonly",
              Keys.ALL,
              "Counts the given keys that exist.",
              KeyCommands::exists),
          of("TYPE", 2, "readonly", Keys.ONE, "Returns the type of a key.", KeyCommands::type),
          of("COPY", -3, "write", PAIR, "Copies a value to another key.", MoveCommands::copy),
          of(
              "MOVE",
              3,
              "write",
              Keys.ONE,
              "Moves a key to another database.",
              MoveCommands::toDatabase),
          of("RENAME", 3, "write", PAIR, "Renames a key.", MoveCommands::rename),
          of(
              "RENAMENX",
              3,
              "write",
              PAIR,
              "Renames a key if the new name is unused.",
              MoveCommands::renameNx),
          of("RANDOMKEY", 1, "readonly", Keys.NONE, "Returns a random key.", RandomKey::start),
          of(
              "KEYS",
              2,
              "readonly",
              Keys.NONE,
              "Returns the keys that match a pattern.",
              KeysCommand::start),
          of(
              "FLUSHDB",
              -1,
              "write",
              Keys.NONE,
              "Deletes all keys in this keyspace.",
              KeyCommands::flush),
          of(
              "FLUSHALL",
              -1,
              "write",
              Keys.NONE,
              "Deletes all keys in all keyspaces.",
              KeyCommands::flushAll),
          of(
              "DBSIZE",
              1,
              "readonly",
              Keys.NONE,
              "Counts the keys in this keyspace.",
              KeyCommands::dbsize),
          of("SCAN", -2, "readonly", Keys.NONE, "Iterates over the keys.", ScanCommand::start));

  private KeyCommands() {}

  private static RespCommand of(
      String name, int arity, String kind, Keys keys, String summary, RespCommand.Body body) {
    return new RespCommand(name, arity, kind, keys, "generic", summary, body);
  }

  private static Step dbsize(RespArguments arguments, RespSession session) {
    Step.Call atOnce = counted(new Request.Count(session.keyspace(), KeyRange.all()));
    PagedCount inPages = PagedCount.of(session.keyspace());
    return new RespCall<>(
        atOnce.request(),
        Response.class,
        (response, out) ->
            response instanceof Response.Failed failed && PagedCount.mayHelpAfter(failed.code())
                ? count(inPages)
                : atOnce.onResponse(response, out));
  }

  private static Step count(PagedCount progress) {
    return progress.isComplete()
        ? (Step.Reply) out -> RespWriter.integer(out, progress.keys())
        : new RespCall<>(
            progress.request(), Response.Page.class, (page, out) -> count(progress.plus(page)));
  }

  static Step.Call counted(Request request) {
    return new RespCall<>(
        request,
        Response.Counted.class,
        (counted, out) -> {
          RespWriter.integer(out, counted.count());
          return null;
        });
  }

  /** Returns {@code first} if the client may make all the requests, and otherwise an error. */
  static Step ifAllowed(List<Request> requests, RespSession session, Step first) {
    KvException why = session.connection.login().authorize(requests);
    return why == null ? first : RespErrors.reply(RespErrors.of(why));
  }

  private static Step type(RespArguments arguments, RespSession session) {
    return StringCommands.readAny(
        session.keyspace(),
        arguments.bytes(1),
        (entry, out) -> RespWriter.status(out, Hash.typeOf(entry == null ? null : entry.value())));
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
        ? new RespCall<>(
            new Request.ListKeyspaces(),
            Response.Names.class,
            (names, out) ->
                flush(
                    names.names().stream().filter(name -> !OwnKeyspaces.contains(name)).toList(),
                    session))
        : RespErrors.reply(RespErrors.SYNTAX);
  }

  private static Step flush(List<String> keyspaces, RespSession session) {
    List<Request.DeleteRange> removals =
        keyspaces.stream().map(name -> new Request.DeleteRange(name, KeyRange.all())).toList();
    return ifAllowed(List.copyOf(removals), session, flush(removals.iterator(), 0));
  }

  /** Empties the remaining keyspaces. Other clients can write meanwhile. */
  private static Step flush(Iterator<Request.DeleteRange> rest, long removed) {
    return rest.hasNext()
        ? flush(new RangeDeletion(rest.next(), removed), rest)
        : (Step.Reply) RespWriter::ok;
  }

  private static Step flush(RangeDeletion current, Iterator<Request.DeleteRange> rest) {
    return new RespCall<>(
        current.request(),
        Response.class,
        (response, out) -> {
          try {
            current.answered(response);
          } catch (KvException e) {
            return RespErrors.reply(RespErrors.of(e));
          }
          return current.isComplete() ? flush(rest, current.removed()) : flush(current, rest);
        });
  }

  private static Step exists(RespArguments arguments, RespSession session) {
    return new AtomicRead(session.keyspace(), arguments.bytes(1, arguments.count()), new Count());
  }

  private static final class Count implements ChunkedRead.Reader {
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

  /**
   * {@code KEYS pattern}: returns all matching keys in order. The reply starts with the count, so
   * the keys are collected in memory first, in one array.
   */
  private static final class KeysCommand {
    private final RespSession session;
    private final String keyspace;
    private final Glob pattern;
    private final BinaryWriter keys = new BinaryWriter();
    private int count;
    private long bytes;

    private KeysCommand(RespSession session, Glob pattern) {
      this.session = session;
      this.keyspace = session.keyspace();
      this.pattern = pattern;
    }

    static Step start(RespArguments arguments, RespSession session) {
      Glob pattern = new Glob(arguments.bytes(1));
      return new KeysCommand(session, pattern).page(KeyRange.prefix(pattern.literalPrefix()));
    }

    /** Returns an error unless there is room for the keys so far. */
    private @Nullable String reserve() {
      long maxBytes = session.collected.maxBytesPerCommand();
      if (bytes > maxBytes) {
        return "ERR the matching keys exceed %s MiB; use SCAN".formatted(maxBytes >> 20);
      }
      return session.collected.hold(session.id, bytes)
          ? null
          : "ERR other KEYS commands use the memory for matching keys; retry, or use SCAN";
    }

    private Step page(KeyRange range) {
      return new RespCall<>(
          new Request.Scan(keyspace, Scan.range(range).keysOnly().limit(ScanCommand.MAX_KEYS), 1),
          Response.Page.class,
          (page, out) -> {
            List<Entry> entries = page.entries();
            for (Entry entry : entries) {
              if (pattern.matches(entry.key())) {
                keys.bytes(entry.key());
                count++;
                bytes += entry.key().length();
              }
            }
            String error = reserve();
            if (error != null) {
              session.collected.release(session.id);
              RespWriter.error(out, error);
              return null;
            }
            if (page.more() || entries.size() >= ScanCommand.MAX_KEYS) {
              Bytes last = entries.getLast().key();
              return page(new KeyRange(KeyRange.after(last), range.to()));
            }
            session.collected.release(session.id);
            RespWriter.array(out, count);
            BinaryReader found = new BinaryReader(keys.finish(), "keys");
            while (found.remaining() > 0) {
              RespWriter.bulk(out, found.bytes("key", found.remaining()));
            }
            return null;
          });
    }
  }
}
