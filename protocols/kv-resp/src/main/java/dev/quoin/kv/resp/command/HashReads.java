package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.resp.codec.CommandException;
import dev.quoin.kv.resp.codec.Hash;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.resp.command.RespCommand.Keys;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Commands that read a {@link Hash}. Each reads the whole value. */
final class HashReads {
  static final List<RespCommand> ALL =
      List.of(
          of("HGET", 3, "Returns the value of a field.", HashReads::get),
          of("HMGET", -3, "Returns the values of fields.", HashReads::getSeveral),
          of("HGETALL", 2, "Returns all fields and values.", HashReads::getAll),
          of("HEXISTS", 3, "Returns whether a field exists.", HashReads::exists),
          of("HSTRLEN", 3, "Returns the length of a field's value.", HashReads::valueLength),
          of("HLEN", 2, "Returns the number of fields.", HashReads::size),
          of("HKEYS", 2, "Returns all fields.", HashReads::keys),
          of("HVALS", 2, "Returns all values.", HashReads::values),
          of("HRANDFIELD", -2, "Returns random fields.", HashReads::random),
          of("HSCAN", -3, "Iterates over the fields and values.", HashReads::scan));

  /** Bounds the replies that can repeat a field, which a short command could make huge. */
  private static final long MAX_REPLY_BYTES = 32 << 20;

  private static final long MAX_RANDOM_REPEATS = 1 << 20;
  private static final String REPLY_TOO_LARGE =
      "ERR the reply would exceed 32 MiB; request fewer fields";

  private HashReads() {}

  private static RespCommand of(String name, int arity, String summary, RespCommand.Body body) {
    return new RespCommand(name, arity, "readonly", Keys.ONE, "hash", summary, body);
  }

  /** The reply may throw {@link CommandException} before it writes anything. */
  private static Step read(
      RespArguments arguments, RespSession session, BiConsumer<Map<Bytes, Bytes>, ByteBuf> reply) {
    return read(arguments, session, field -> true, Integer.MAX_VALUE, reply);
  }

  private static Step read(
      RespArguments arguments,
      RespSession session,
      Predicate<Bytes> wanted,
      int limit,
      BiConsumer<Map<Bytes, Bytes>, ByteBuf> reply) {
    return readStored(
        arguments, session, (hash, out) -> reply.accept(Hash.decode(hash, wanted, limit), out));
  }

  private static Step readStored(
      RespArguments arguments, RespSession session, BiConsumer<@Nullable Bytes, ByteBuf> reply) {
    return StringCommands.readAny(
        session.keyspace(),
        arguments.bytes(1),
        (entry, out) -> {
          try {
            reply.accept(entry == null ? null : entry.value(), out);
          } catch (CommandException e) {
            RespWriter.error(out, e.error());
          }
        });
  }

  private static Step get(RespArguments arguments, RespSession session) {
    Bytes field = arguments.bytes(2);
    return readStored(
        arguments,
        session,
        (hash, out) -> RespWriter.bulkOrNull(out, session, Hash.get(hash, field)));
  }

  private static Step getSeveral(RespArguments arguments, RespSession session) {
    List<Bytes> names = arguments.bytes(2, arguments.count());
    Set<Bytes> wanted = new HashSet<>(names);
    return read(
        arguments,
        session,
        wanted::contains,
        wanted.size(),
        (fields, out) -> {
          checkReply(
              names.stream()
                  .mapToLong(name -> fields.getOrDefault(name, Bytes.EMPTY).length())
                  .sum());
          RespWriter.array(out, names.size());
          names.forEach(name -> RespWriter.bulkOrNull(out, session, fields.get(name)));
        });
  }

  private static void checkReply(long bytes) {
    if (bytes > MAX_REPLY_BYTES) {
      throw new CommandException(REPLY_TOO_LARGE);
    }
  }

  private static Step getAll(RespArguments arguments, RespSession session) {
    return read(
        arguments,
        session,
        (fields, out) -> {
          RespWriter.map(out, session, fields.size());
          fields.entrySet().forEach(field -> writePair(out, field));
        });
  }

  private static void writePair(ByteBuf out, Map.Entry<Bytes, Bytes> field) {
    RespWriter.bulk(out, field.getKey());
    RespWriter.bulk(out, field.getValue());
  }

  private static Step exists(RespArguments arguments, RespSession session) {
    Bytes field = arguments.bytes(2);
    return readStored(
        arguments,
        session,
        (hash, out) -> RespWriter.integer(out, Hash.get(hash, field) == null ? 0 : 1));
  }

  private static Step valueLength(RespArguments arguments, RespSession session) {
    Bytes field = arguments.bytes(2);
    return readStored(
        arguments,
        session,
        (hash, out) ->
            RespWriter.integer(
                out, Objects.requireNonNullElse(Hash.get(hash, field), Bytes.EMPTY).length()));
  }

  private static Step size(RespArguments arguments, RespSession session) {
    return readStored(arguments, session, (hash, out) -> RespWriter.integer(out, Hash.size(hash)));
  }

  private static Step keys(RespArguments arguments, RespSession session) {
    return read(arguments, session, (fields, out) -> RespWriter.bulks(out, fields.keySet()));
  }

  private static Step values(RespArguments arguments, RespSession session) {
    return read(arguments, session, (fields, out) -> RespWriter.bulks(out, fields.values()));
  }

  /** Returns all matching fields at once, with the cursor 0, as Redis does for a small hash. */
  private static Step scan(RespArguments arguments, RespSession session) {
    ScanOptions options = ScanOptions.parse(arguments, 2, false);
    return read(
        arguments,
        session,
        (fields, out) -> {
          fields.keySet().removeIf(field -> !options.matches(field));
          RespWriter.array(out, 2);
          RespWriter.bulk(out, "0");
          RespWriter.array(out, 2 * fields.size());
          fields.entrySet().forEach(field -> writePair(out, field));
        });
  }

  /** {@code HRANDFIELD key [count [WITHVALUES]]}. A negative count allows repeated fields. */
  private static Step random(RespArguments arguments, RespSession session) {
    if (arguments.count() == 2) {
      return read(
          arguments,
          session,
          (fields, out) ->
              RespWriter.bulkOrNull(
                  out,
                  session,
                  fields.isEmpty() ? null : draw(fields, -1, session).get(0).getKey()));
    }
    long count = arguments.integer(2);
    boolean withValues = arguments.count() == 4 && arguments.is(3, "WITHVALUES");
    if (arguments.count() > 3 && !withValues) {
      return RespErrors.reply(RespErrors.SYNTAX);
    } else if (count < -MAX_RANDOM_REPEATS) {
      return RespErrors.reply("ERR value is out of range");
    }
    return read(
        arguments,
        session,
        (fields, out) -> {
          List<Map.Entry<Bytes, Bytes>> drawn = draw(fields, count, session);
          checkReply(
              drawn.stream()
                  .mapToLong(field ->
                      field.getKey().length() + (withValues ? field.getValue().length() : 0))
                  .sum());
          if (!withValues) {
            RespWriter.bulks(out, drawn.stream().map(Map.Entry::getKey).toList());
            return;
          }
          RespWriter.array(out, session.isResp3() ? drawn.size() : 2 * drawn.size());
          for (Map.Entry<Bytes, Bytes> field : drawn) {
            if (session.isResp3()) {
              RespWriter.array(out, 2);
            }
            writePair(out, field);
          }
        });
  }

  private static List<Map.Entry<Bytes, Bytes>> draw(
      Map<Bytes, Bytes> fields, long count, RespSession session) {
    List<Map.Entry<Bytes, Bytes>> all = new ArrayList<>(fields.entrySet());
    Random random = new Random(session.clock.nanos());
    if (all.isEmpty() || count >= all.size()) {
      return all;
    } else if (count < 0) {
      return random.ints(-count, 0, all.size()).mapToObj(all::get).toList();
    }
    Collections.shuffle(all, random);
    return all.subList(0, (int) count);
  }
}
