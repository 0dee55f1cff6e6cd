package dev.quoin.kv.client.keyspace;

import dev.quoin.kv.Keyspace;
import dev.quoin.kv.client.call.Calls;
import dev.quoin.kv.spi.internal.cache.RemoteKeyspace;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.transaction.TransactionalStore;
import java.time.Duration;
import java.util.function.Function;

/** Implements the operations that transactions need with blocking calls to the nodes. */
public record ClientTransactions(
    Calls calls, Function<String, Keyspace> keyspaces, Scheduler scheduler)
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
    return Calls.await(
        calls.call(Math.max(0, nanos), request, Response.Transacted.class, done -> done));
  }

  @Override
  public void pause(Duration time) {
    calls.pause(scheduler, time);
  }
}
