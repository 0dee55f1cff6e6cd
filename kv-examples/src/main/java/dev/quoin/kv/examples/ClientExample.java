package dev.quoin.kv.examples;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Increments a shared counter in a cluster, such as the one that {@code kv dev} starts. */
public final class ClientExample {
  private ClientExample() {}

  /** Runs the example against the given endpoints, such as {@code localhost:7400}. */
  public static void main(String[] endpoints) {
    PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    try (Kv kv =
        KvClient.builder().transport(NettyTransport.client()).endpoints(endpoints).build()) {
      Keyspace visits = kv.keyspace("visits").withTimeout(Duration.ofSeconds(5));
      out.println("visit " + count(visits));
    } catch (KvException e) {
      boolean isUnreachable = e.code() == ErrorCode.UNAVAILABLE;
      out.println(
          isUnreachable ? "no node is reachable; start a cluster with ./kv dev" : e.getMessage());
    }
  }

  static long count(Keyspace visits) {
    return visits.increment(utf8("home"), 1);
  }
}
