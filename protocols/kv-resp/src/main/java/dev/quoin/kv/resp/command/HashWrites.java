package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.netty.text.Step;
import dev.quoin.kv.resp.codec.CommandException;
import dev.quoin.kv.resp.codec.Hash;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.resp.command.RespCommand.Keys;
import dev.quoin.kv.resp.rewrite.Rewrite;
import dev.quoin.kv.resp.rewrite.Rewrite.Decision;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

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
      RespArguments arguments, RespSession session, Function<Map<Bytes, Bytes>, Decision> change) {
    return new Rewrite(
        session.rewrites,
        session.keyspace(),
        arguments.bytes(1),
        found -> change.apply(Hash.decode(found)));
  }

  /** As in Redis, a hash without fields does not exist. */
  private static Decision store(Map<Bytes, Bytes> fields, Step.Reply reply) {
    return fields.isEmpty() ? Decision.delete(reply) : Decision.write(Hash.encode(fields), reply);
  }

  private static Step.Reply integer(long number) {
    return out -> RespWriter.integer(out, number);
  }

  private static Step set(RespArguments arguments, RespSession session, boolean repliesCount) {
    if (arguments.count() % 2 != 0) {
      return RespErrors.wrongArity(repliesCount ? "hset" : "hmset");
    }
    List<Bytes> pairs = arguments.bytes(2, arguments.count());
    return rewrite(
        arguments,
        session,
        fields -> {
          int before = fields.size();
          for (int i = 0; i < pairs.size(); i += 2) {
            fields.put(pairs.get(i), pairs.get(i + 1));
          }
          return store(fields, repliesCount ? integer(fields.size() - before) : RespWriter::ok);
        });
  }

  private static Step setNx(RespArguments arguments, RespSession session) {
    Bytes field = arguments.bytes(2);
    Bytes value = arguments.bytes(3);
    return rewrite(
        arguments,
        session,
        fields ->
            fields.putIfAbsent(field, value) == null
                ? store(fields, integer(1))
                : Decision.leave(integer(0)));
  }

  private static Step delete(RespArguments arguments, RespSession session) {
    List<Bytes> names = arguments.bytes(2, arguments.count());
    return rewrite(
        arguments,
        session,
        fields -> {
          int before = fields.size();
          names.forEach(fields::remove);
          int deleted = before - fields.size();
          return deleted == 0 ? Decision.leave(integer(0)) : store(fields, integer(deleted));
        });
  }

  private static Step increment(RespArguments arguments, RespSession session) {
    Bytes field = arguments.bytes(2);
    long amount = arguments.integer(3);
    return rewrite(
        arguments,
        session,
        fields -> {
          Bytes value = fields.get(field);
          Long number = value == null ? Long.valueOf(0) : NumberCommands.number(value);
          if (number == null) {
            throw new CommandException("ERR hash value is not an integer");
          }
          long sum = NumberCommands.sum(number, amount);
          fields.put(field, Bytes.utf8(Long.toString(sum)));
          return store(fields, integer(sum));
        });
  }

  private static Step incrementFloat(RespArguments arguments, RespSession session) {
    Bytes field = arguments.bytes(2);
    BigDecimal amount = NumberCommands.floatArgument(arguments, 3, "ERR value is NaN or Infinity");
    return rewrite(
        arguments,
        session,
        fields -> {
          Bytes value = fields.get(field);
          BigDecimal number = value == null ? BigDecimal.ZERO : NumberCommands.decimal(value);
          if (number == null) {
            throw new CommandException("ERR hash value is not a float");
          }
          Bytes sum = Bytes.utf8(NumberCommands.text(number.add(amount)));
          fields.put(field, sum);
          return store(fields, out -> RespWriter.bulk(out, sum));
        });
  }
}
