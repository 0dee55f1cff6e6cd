package dev.quoin.kv.client.keyspace;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.call.Calls;
import dev.quoin.kv.client.routing.ShardMaps;
import dev.quoin.kv.internal.call.RemoteKeyspace;
import dev.quoin.kv.internal.transaction.TransactionalStore;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntSupplier;

/** Implements the operations that transactions need with blocking calls to the nodes. */
public record ClientTransactions(Calls calls, Function<String, Keyspace> keyspaces, ShardMaps maps)
    implements TransactionalStore {
  @Override
  public Keyspace keyspace(String name) {
    return keyspaces.apply(name);
  }

  @Override
  public Keyspace validatedReads(String name) {
    return ((RemoteKeyspace) keyspace(name)).validatedReads();
  }

  @Override
  public Response.Transacted commit(Request.Transact request, long nanos) {
    return calls.await(
        calls.call(Math.max(0, nanos), request, Response.Transacted.class, done -> done));
  }

  @Override
  public IntSupplier askKeyspaceNumber(String name, long nanos) {
    var call =
        calls.call(
            nanos, new Request.GetKeyspace(name), Response.Defined.class, Response.Defined::number);
    return () -> {
      try {
        return calls.await(call);
      } catch (KvException e) {
        // A cluster whose feature level has no such request cannot say.
        if (!e.isUnsupportedOperation()) {
          throw e;
        }
        return 0;
      }
    };
  }

  @Override
  public void awaitDurable(String keyspace, Bytes key, long nanos) {
    new ClientDurableReads(calls, maps, keyspace, nanos).await(List.of(key));
  }

  @Override
  public void pause(Duration time) {
    calls.pause(time);
  }
}
