package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.resp.codec.CommandException;
import dev.quoin.kv.resp.codec.Hash;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.resp.command.RespCommand.Keys;
import dev.quoin.kv.resp.rewrite.Rewrite;
import dev.quoin.kv.resp.rewrite.Rewrite.Decision;
import java.math.BigDecimal;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Commands that change a {@link Hash}. Each rewrites the whole value and keeps its expiry. */
final class HashWrites {
  static final List<RespCommand> ALL =
      List.of(
          of(
              "HSET",
              -4,
              "Sets fields of a hash.",
              (arguments, session) -> set(arguments, session, true)),
          of(
              "HMSET",
              -4,
              "Sets fields of a hash.",
              (arguments, session) -> set(arguments, session, false)),
          of("HSETNX", 4, "Sets a field if it does not exist.", HashWrites::setNx),
          of("HDEL", -3, "Deletes fields of a hash.", HashWrites::delete),
          of("HINCRBY", 4, "Increments an integer field.", HashWrites::increment),
          of("HINCRBYFLOAT", 4, "Increments a decimal field.", HashWrites::incrementFloat));

  private HashWrites() {}

  private static RespCommand of(String name, int arity, String summary, RespCommand.Body body) {
    return new RespCommand(name, arity, "write", Keys.ONE, "hash", summary, body);
  }

  private static Step rewrite(
      RespArguments arguments, RespSession session, Function<@Nullable Bytes, Decision> change) {
    return new Rewrite(session.rewrites, session.keyspace(), arguments.bytes(1), change::apply);
  }

  /** As in Redis, a hash without fields does not exist. */
  private static Decision store(Hash.Edited hash, Step.Reply reply) {
    Bytes value = hash.value();
    return value == null ? Decision.delete(reply) : Decision.write(value, reply);
  }

  private static Decision store(@Nullable Bytes hash, Bytes field, Bytes value, Step.Reply reply) {
    return store(Hash.edit(hash, Collections.singletonMap(field, value)), reply);
  }

  private static Step.Reply integer(long number) {
    return out -> RespWriter.integer(out, number);
  }

  private static Step set(RespArguments arguments, RespSession session, boolean repliesCount) {
    if (arguments.count() % 2 != 0) {
      return RespErrors.wrongArity(repliesCount ? "hset" : "hmset");
    }
    List<Bytes> pairs = arguments.bytes(2, arguments.count());
    Map<Bytes, @Nullable Bytes> changes = new LinkedHashMap<>();
    for (int i = 0; i < pairs.size(); i += 2) {
      changes.put(pairs.get(i), pairs.get(i + 1));
    }
    return rewrite(
        arguments,
        session,
        hash -> {
          Hash.Edited edited = Hash.edit(hash, changes);
          return store(
              edited, repliesCount ? integer(changes.size() - edited.found()) : RespWriter::ok);
        });
  }

  private static Step setNx(RespArguments arguments, RespSession session) {
    Bytes field = arguments.bytes(2);
    Bytes value = arguments.bytes(3);
    return rewrite(
        arguments,
        session,
        hash ->
            Hash.get(hash, field) == null
                ? store(hash, field, value, integer(1))
                : Decision.leave(integer(0)));
  }

  private static Step delete(RespArguments arguments, RespSession session) {
    Map<Bytes, @Nullable Bytes> changes = new HashMap<>();
    arguments.bytes(2, arguments.count()).forEach(name -> changes.put(name, null));
    return rewrite(
        arguments,
        session,
        hash -> {
          Hash.Edited edited = Hash.edit(hash, changes);
          return edited.found() == 0
              ? Decision.leave(integer(0))
              : store(edited, integer(edited.found()));
        });
  }

  private static Step increment(RespArguments arguments, RespSession session) {
    Bytes field = arguments.bytes(2);
    long amount = arguments.integer(3);
    return rewrite(
        arguments,
        session,
        hash -> {
          Bytes value = Hash.get(hash, field);
          Long number = value == null ? Long.valueOf(0) : NumberCommands.number(value);
          if (number == null) {
            throw new CommandException("ERR hash value is not an integer");
          }
          long sum = NumberCommands.sum(number, amount);
          return store(hash, field, Bytes.utf8(Long.toString(sum)), integer(sum));
        });
  }

  private static Step incrementFloat(RespArguments arguments, RespSession session) {
    Bytes field = arguments.bytes(2);
    BigDecimal amount = NumberCommands.floatArgument(arguments, 3, "ERR value is NaN or Infinity");
    return rewrite(
        arguments,
        session,
        hash -> {
          Bytes value = Hash.get(hash, field);
          BigDecimal number = value == null ? BigDecimal.ZERO : NumberCommands.decimal(value);
          if (number == null) {
            throw new CommandException("ERR hash value is not a float");
          }
          Bytes sum = Bytes.utf8(NumberCommands.text(number.add(amount)));
          return store(hash, field, sum, out -> RespWriter.bulk(out, sum));
        });
  }
}
