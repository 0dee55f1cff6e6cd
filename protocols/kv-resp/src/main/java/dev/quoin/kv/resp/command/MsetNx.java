package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.resp.codec.Hash;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespCall;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * {@code MSETNX key value…}, executed as one transaction. A cluster whose upgrade is not finished
 * may not support transactions. The keys are then written one by one, and deleted again if one of
 * them already exists.
 */
final class MsetNx {
  private final String keyspace;
  private final List<Map.Entry<Bytes, Bytes>> pairs;
  private final List<Version> written = new ArrayList<>();

  private MsetNx(String keyspace, List<Map.Entry<Bytes, Bytes>> pairs) {
    this.keyspace = keyspace;
    this.pairs = pairs;
  }

  static Step start(RespArguments arguments, RespSession session) {
    if (arguments.count() % 2 == 0) {
      return RespErrors.wrongArity("msetnx");
    }
    Map<Bytes, Bytes> pairs = new TreeMap<>();
    for (int i = 1; i < arguments.count(); i += 2) {
      pairs.put(arguments.bytes(i), Hash.checkString(arguments.bytes(i + 1)));
    }
    return new MsetNx(session.keyspace(), List.copyOf(pairs.entrySet())).transact();
  }

  private Step transact() {
    List<Check> absent = new ArrayList<>();
    List<Request> puts = new ArrayList<>();
    for (Map.Entry<Bytes, Bytes> pair : pairs) {
      absent.add(new Check.Unchanged(keyspace, pair.getKey(), null));
      puts.add(new Request.Put(keyspace, pair.getKey(), pair.getValue(), PutOptions.ALWAYS));
    }
    return RespCall.transact(
        new Request.Transact(absent, puts, List.of()),
        this::write,
        (done, out) -> {
          RespWriter.integer(out, done.failedCheck() == Response.Transacted.SUCCEEDED ? 1 : 0);
          return null;
        });
  }

  private Step write() {
    Map.Entry<Bytes, Bytes> pair = pairs.get(written.size());
    return RespCall.exclusive(
        new Request.Put(keyspace, pair.getKey(), pair.getValue(), PutOptions.ifAbsent()),
        Response.class,
        (response, out) -> {
          if (response instanceof Response.Written now) {
            written.add(now.version());
            if (written.size() < pairs.size()) {
              return write();
            }
            RespWriter.integer(out, 1);
            return null;
          }
          return rollBack(response);
        });
  }

  /** Deletes the keys written so far in reverse order, then replies according to {@code why}. */
  private Step rollBack(Response why) {
    int last = written.size() - 1;
    if (last < 0) {
      return (Step.Reply)
          out -> {
            if (why instanceof Response.Failed failed) {
              RespWriter.error(out, RespErrors.of(failed));
            } else {
              RespWriter.integer(out, 0);
            }
          };
    }
    return RespCall.exclusive(
        new Request.Delete(
            keyspace, pairs.get(last).getKey(), DeleteOptions.ifVersion(written.remove(last))),
        Response.class,
        (response, out) ->
            rollBack(
                response instanceof Response.Failed failed
                    ? RespErrors.partial(
                        "could not roll back a key that was already written", failed)
                    : why));
  }
}
