package dev.quoin.kv.resp.transaction;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.netty.text.Step;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespVersion;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.resp.rewrite.Rewrite;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A command between MULTI and EXEC, as parts of a {@link Request.Transact}.
 *
 * @param parts what it does
 * @param reply writes its reply, by the answers to its parts
 */
public record QueuedCommand(List<Request> parts, Reply reply) {
  /** Writes a reply. */
  @FunctionalInterface
  public interface Reply {
    void write(List<Response> answers, ByteBuf out);
  }

  private static final Set<String> POSSIBLE =
      Set.of(
          "GET",
          "STRLEN",
          "GETRANGE",
          "SUBSTR",
          "GETBIT",
          "BITCOUNT",
          "BITPOS",
          "TYPE",
          "SET",
          "SETEX",
          "PSETEX",
          "INCR",
          "DECR",
          "INCRBY",
          "DECRBY",
          "APPEND",
          "EXPIRE",
          "PEXPIRE",
          "EXPIREAT",
          "PEXPIREAT",
          "MGET",
          "EXISTS",
          "TOUCH",
          "DEL",
          "UNLINK",
          "MSET",
          "GETDEL",
          "GETSET");

  /** A transaction tells no versions, and no reply has one. */
  private static final Response WRITTEN = new Response.Written(new Version(0, 0));

  public static boolean isPossible(String command) {
    return POSSIBLE.contains(command);
  }

  /**
   * Returns a command as it is queued, or null if that is not possible with what it asks for.
   *
   * @param alone what a command that is possible begins with outside of a transaction
   */
  public static @Nullable QueuedCommand of(
      String command,
      Step.Ask alone,
      RespArguments arguments,
      String keyspace,
      RespVersion session) {
    return switch (command) {
      case "MGET" ->
          new QueuedCommand(
              each(arguments, key -> get(keyspace, key)),
              (answers, out) -> {
                RespWriter.array(out, answers.size());
                answers.forEach(answer -> RespWriter.bulkOrNull(out, session, value(answer)));
              });
      case "EXISTS", "TOUCH" ->
          new QueuedCommand(
              each(arguments, key -> get(keyspace, key)),
              (answers, out) ->
                  RespWriter.integer(
                      out, answers.stream().filter(answer -> value(answer) != null).count()));
      case "DEL", "UNLINK" ->
          new QueuedCommand(
              each(arguments, key -> delete(keyspace, key)),
              (answers, out) ->
                  RespWriter.integer(
                      out, answers.stream().filter(QueuedCommand::isRemoved).count()));
      case "MSET" -> {
        List<Request> puts = new ArrayList<>();
        for (int i = 1; i < arguments.count(); i += 2) {
          puts.add(put(keyspace, arguments.bytes(i), arguments.bytes(i + 1)));
        }
        yield new QueuedCommand(puts, (answers, out) -> RespWriter.ok(out));
      }
      case "GETDEL" -> afterGet(keyspace, delete(keyspace, arguments.bytes(1)), session);
      case "GETSET" ->
          afterGet(keyspace, put(keyspace, arguments.bytes(1), arguments.bytes(2)), session);
      default -> single(alone);
    };
  }

  private static List<Request> each(RespArguments arguments, Function<Bytes, Request> part) {
    return arguments.bytes(1, arguments.count()).stream().map(part).toList();
  }

  private static Request get(String keyspace, Bytes key) {
    return new Request.Get(keyspace, key, ReadOptions.DEFAULT);
  }

  private static Request put(String keyspace, Bytes key, Bytes value) {
    return new Request.Put(keyspace, key, value, PutOptions.ALWAYS);
  }

  private static Request delete(String keyspace, Bytes key) {
    return new Request.Delete(keyspace, key, DeleteOptions.ALWAYS);
  }

  private static @Nullable Bytes value(Response answer) {
    return answer instanceof Response.Found found && found.entry() != null
        ? found.entry().value()
        : null;
  }

  private static boolean isRemoved(Response answer) {
    return answer instanceof Response.Counted counted && counted.count() > 0;
  }

  /** Returns a write whose reply is the value that was there. */
  private static QueuedCommand afterGet(String keyspace, Request write, RespVersion session) {
    return new QueuedCommand(
        List.of(get(keyspace, key(write)), write),
        (answers, out) -> RespWriter.bulkOrNull(out, session, value(answers.get(0))));
  }

  private static Bytes key(Request of) {
    Bytes key = of.key();
    if (key == null) {
      throw new IllegalArgumentException("a request without a key: " + of);
    }
    return key;
  }

  /** Returns what is done by one request, and replies by its answer. */
  private static @Nullable QueuedCommand single(Step.Ask alone) {
    Request request = alone.request();
    if (alone instanceof Rewrite rewrite) {
      Edit edit = rewrite.edit();
      return edit == null
          ? null
          : new QueuedCommand(
              List.of(new Request.Update(String.valueOf(request.keyspace()), key(request), edit)),
              (answers, out) ->
                  RespWriter.integer(out, ((Response.Updated) answers.get(0)).number()));
    }
    RequestType type = RequestType.of(request);
    if (type == RequestType.UPDATE) {
      Request.Update update = (Request.Update) request;
      // Whether there was an entry that can expire shows in the entry alone.
      return update.edit() instanceof Edit.Expire expire && expire.when() == Edit.When.ALWAYS
          ? new QueuedCommand(
              List.of(get(update.keyspace(), update.key()), update),
              (answers, out) -> RespWriter.integer(out, value(answers.get(0)) == null ? 0 : 1))
          : null;
    }
    PutOptions options =
        type == RequestType.PUT ? ((Request.Put) request).options() : PutOptions.ALWAYS;
    boolean hasCondition = !options.equals(PutOptions.ALWAYS.expires(options.expiry()));
    return hasCondition || type == RequestType.GET_EXPIRY
        ? null
        : new QueuedCommand(
            List.of(request),
            (answers, out) ->
                alone.answered(
                    answers.get(0) instanceof Response.Done ? WRITTEN : answers.get(0), out));
  }
}
