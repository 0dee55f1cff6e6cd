package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionRequest.Operation;
import dev.quoin.kv.TransactionResult;
import dev.quoin.kv.simulation.Proxies.Interceptor;
import dev.quoin.kv.simulation.scenario.Simulation;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.VirtualCluster;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Transactions that span shards, on simulated clusters with crashes and partitions. */
@Tag("simulation")
class TransactionsTest {
  @Test
  @Tag("integration")
  void transactionsStayStrictlySerializableUnderNodeFaults() {
    long seed = Seeds.next("transactions");
    Simulation simulation =
        new Simulation(SimulationOptions.defaults().shards(4), Duration.ofSeconds(10))
            .clients(0, 4);
    for (int i = 0; i < Seeds.rounds(5); i++) {
      assertThat(simulation.run(seed + i).calls()).isGreaterThan(100);
    }
  }

  /** Drops the response, runs {@code meanwhile}, and then makes the client retry. */
  private static Responder droppingResponse(
      Responder responder, Supplier<CompletableFuture<?>> meanwhile) {
    Interceptor lose =
        (original, arguments) -> {
          KvException lost =
              new KvException(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT, "the answer is lost", null);
          var _ = meanwhile.get().thenRun(() -> responder.fail(lost));
          return null;
        };
    return Proxies.intercept(Responder.class, responder, Map.of("answer", lose));
  }

  /** The condition fails at first and holds by the time of the retry. */
  @Test
  void retriedTransactionReturnsTheResultOfItsFirstAttempt() {
    Deque<Supplier<CompletableFuture<?>>> meanwhile = new ArrayDeque<>();
    SimulationOptions options =
        SimulationOptions.defaults()
            .door(handler ->
                (context, request, responder) ->
                    handler.handle(
                        context,
                        request,
                        request instanceof Request.Transact && !meanwhile.isEmpty()
                            ? droppingResponse(responder, meanwhile.remove())
                            : responder));
    Kv kv = VirtualCluster.start(options, Seeds.next("a simulated cluster")).client();
    Keyspace keyspace = kv.keyspace(Kv.DEFAULT_KEYSPACE);
    for (int i = 0; i < 10; i++) {
      Bytes free = utf8("free" + i);
      Bytes taken = utf8("taken" + i);
      keyspace.put(taken, utf8("x"));
      meanwhile.add(() -> keyspace.async().delete(taken));
      TransactionResult result =
          kv.transact(
              TransactionRequest.builder()
                  .ifAbsent(Kv.DEFAULT_KEYSPACE, free)
                  .ifAbsent(Kv.DEFAULT_KEYSPACE, taken)
                  .then(Operation.put(Kv.DEFAULT_KEYSPACE, free, utf8("x")))
                  .build());
      assertThat(result.succeeded()).as("transaction %s", i).isFalse();
      assertThat(meanwhile).isEmpty();
    }
  }

  @Test
  void transactionalScanSeesOneSnapshotAcrossAllShards() {
    long seed = Seeds.next("scans");
    VirtualCluster cluster = VirtualCluster.start(SimulationOptions.defaults().shards(4), seed);
    Kv kv = cluster.client();
    for (int i = 0; i < 20; i++) {
      kv.keyspace(Kv.DEFAULT_KEYSPACE).put(utf8("a" + i), utf8("10"));
    }
    for (int client = 0; client < 3; client++) {
      Kv writer = cluster.client();
      Random random = new Random(seed + client);
      cluster.thread(
          "client " + client,
          () -> {
            for (int i = 0; i < 20; i++) {
              Bytes from = utf8("a" + random.nextInt(20));
              Bytes to = utf8("a" + random.nextInt(20));
              writer.transact(tx -> {
                tx.increment(Kv.DEFAULT_KEYSPACE, from, -1);
                tx.increment(Kv.DEFAULT_KEYSPACE, to, 1);
                return null;
              });
            }
          });
    }
    for (int i = 0; i < 10; i++) {
      long sum =
          kv.transact(tx -> {
            long all = 0;
            for (Scan scan = Scan.prefix(utf8("a")); scan != null; ) {
              Page page = tx.scan(Kv.DEFAULT_KEYSPACE, scan);
              for (Entry entry : page.entries()) {
                all += Long.parseLong(entry.value().toUtf8());
              }
              scan = page.next();
            }
            return all;
          });
      assertThat(sum).isEqualTo(200);
    }
    cluster.join();
  }
}
