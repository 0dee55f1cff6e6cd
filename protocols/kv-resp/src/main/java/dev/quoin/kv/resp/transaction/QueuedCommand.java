package dev.quoin.kv.resp.transaction;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.resp.codec.Hash;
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
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A command queued between MULTI and EXEC, translated into parts of a {@link Request.Transact}.
 *
 * @param parts the requests that implement the command
 * @param reply writes the command's reply from the responses to those requests
 * @param rewrite a change whose parts depend on the current value, so that {@link TransactionPlan}
 *     determines them; otherwise null
 * @param evaluated a request that a transaction cannot contain, so that {@link TransactionPlan}
 *     evaluates it and passes the response to {@code reply}; otherwise null
 */
public record QueuedCommand(
    List<Request> parts, Reply reply, @Nullable Rewrite rewrite, @Nullable Request evaluated) {
  public QueuedCommand(List<Request> parts, Reply reply) {
    this(parts, reply, null, null);
  }

  @FunctionalInterface
  public interface Reply {
    void write(List<Response> responses, ByteBuf out);
  }

  private static final Set<String> SUPPORTED =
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
          "GETSET",
          "GETEX",
          "SETNX",
          "SETRANGE",
          "SETBIT",
          "BITFIELD",
          "BITFIELD_RO",
          "INCRBYFLOAT",
          "PERSIST",
          "TTL",
          "PTTL",
          "EXPIRETIME",
          "PEXPIRETIME",
          "DUMP",
          "RESTORE");

  /** A stand-in response for a put. Transactions return no versions, and RESP replies need none. */
  static final Response.Written WRITTEN = new Response.Written(new Version(0, 0));

  boolean isReadOnly() {
    return rewrite == null
        && (evaluated == null || !evaluated.isWrite())
        && parts.stream().noneMatch(Request::isWrite);
  }

  /** Returns the size of the values in some responses. */
  static long valueBytes(List<Response> responses) {
    return responses.stream()
        .mapToLong(response -> Objects.requireNonNullElse(value(response), Bytes.EMPTY).length())
        .sum();
  }

  public static boolean isSupported(String command, String group) {
    return group.equals("hash") || SUPPORTED.contains(command);
  }

  /**
   * Translates a command, or returns null if its options are not supported in a transaction.
   *
   * @param standalone the first step that the command would take outside a transaction
   */
  public static @Nullable QueuedCommand of(
      String command,
      Step.Call standalone,
      RespArguments arguments,
      String keyspace,
      RespVersion session) {
    return switch (command) {
      case "MGET" ->
          new QueuedCommand(
              each(arguments, key -> get(keyspace, key)),
              (responses, out) -> {
                RespWriter.array(out, responses.size());
                responses.forEach(response ->
                    RespWriter.bulkOrNull(
                        out, session, Hash.isHash(value(response)) ? null : value(response)));
              });
      case "EXISTS", "TOUCH" ->
          new QueuedCommand(
              each(arguments, key -> get(keyspace, key)),
              (responses, out) ->
                  RespWriter.integer(
                      out, responses.stream().filter(response -> value(response) != null).count()));
      case "DEL", "UNLINK" ->
          new QueuedCommand(
              each(arguments, key -> delete(keyspace, key)),
              (responses, out) ->
                  RespWriter.integer(
                      out, responses.stream().filter(QueuedCommand::isRemoved).count()));
      case "MSET" -> {
        List<Request> puts = new ArrayList<>();
        for (int i = 1; i < arguments.count(); i += 2) {
          puts.add(put(keyspace, arguments.bytes(i), arguments.bytes(i + 1)));
        }
        yield new QueuedCommand(puts, (responses, out) -> RespWriter.ok(out));
      }
      case "EXPIRE", "PEXPIRE", "EXPIREAT", "PEXPIREAT" ->
          // With both XX and LT, these take two steps.
          standalone.request().type() == RequestType.UPDATE ? single(standalone) : null;
      default -> single(standalone);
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

  private static @Nullable Bytes value(Response response) {
    return response instanceof Response.Found found && found.entry() != null
        ? found.entry().value()
        : null;
  }

  private static boolean isRemoved(Response response) {
    return response instanceof Response.Counted counted && counted.count() > 0;
  }

  private static Bytes key(Request request) {
    return Objects.requireNonNull(request.key());
  }

  /** Translates a single-key command that takes one step. */
  private static QueuedCommand single(Step.Call standalone) {
    Request request = standalone.request();
    if (standalone instanceof Rewrite rewrite) {
      Edit edit = rewrite.edit();
      return edit == null
          ? new QueuedCommand(
              List.of(), (_, out) -> rewrite.onResponse(Response.Done.INSTANCE, out), rewrite, null)
          : new QueuedCommand(
              List.of(new Request.Update(String.valueOf(request.keyspace()), key(request), edit)),
              (responses, out) ->
                  RespWriter.integer(out, ((Response.Updated) responses.get(0)).number()));
    }
    RequestType type = request.type();
    PutOptions options = request instanceof Request.Put put ? put.options() : PutOptions.ALWAYS;
    boolean hasCondition = !options.equals(PutOptions.ALWAYS.expires(options.expiry()));
    return hasCondition || type == RequestType.GET_EXPIRY
        ? toEvaluate(standalone)
        : new QueuedCommand(
            List.of(request),
            (responses, out) ->
                standalone.onResponse(
                    responses.get(0) instanceof Response.Done ? WRITTEN : responses.get(0), out));
  }

  private static QueuedCommand toEvaluate(Step.Call standalone) {
    return new QueuedCommand(
        List.of(),
        (responses, out) -> standalone.onResponse(responses.get(0), out),
        null,
        standalone.request());
  }
}
