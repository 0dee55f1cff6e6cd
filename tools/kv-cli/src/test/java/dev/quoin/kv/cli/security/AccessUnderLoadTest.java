package dev.quoin.kv.cli.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.TestNodes;
import dev.quoin.kv.cli.command.TransportKind;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.PoolOptions;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.access.Accounts;
import dev.quoin.kv.server.access.Grant;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.tls.TlsFiles;
import dev.quoin.kv.tck.Awaits;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Rotates certificates and revokes a role while clients are writing. */
@Timeout(180)
@Tag("campaign")
class AccessUnderLoadTest {
  private static final CommandLineFixture KV = new CommandLineFixture();

  @TempDir private Path directory;

  private final CountDownLatch started = new CountDownLatch(4);
  private final AtomicBoolean stop = new AtomicBoolean();
  private final AtomicLong writes = new AtomicLong();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();

  private Node node() {
    String text =
        """
        quoin.store.data = "%1$s/store"
        quoin.security { enabled = true, administrator.password = sesame }
        quoin.listeners.main {
          endpoint = "localhost:0"
          tls { certificate = "%1$s/node.pem", key = "%1$s/node.key" }
        }
        """
            .formatted(directory);
    return TestNodes.start(text);
  }

  private static KvClient client(Node node, Tls tls, String user) {
    return KvClient.builder()
        .transport(TransportKind.NETTY.client(tls))
        .endpoints("localhost:" + node.endpoints().get("main").port())
        .pool(PoolOptions.defaults().connections(1, 4))
        .credentials(user, "sesame")
        .build();
  }

  private static BigInteger certificateSerial(Node node, Tls tls) throws Exception {
    int port = node.endpoints().get("main").port();
    try (SSLSocket socket =
        (SSLSocket) tls.context().getSocketFactory().createSocket("localhost", port)) {
      socket.startHandshake();
      return ((X509Certificate) socket.getSession().getPeerCertificates()[0]).getSerialNumber();
    }
  }

  @Test
  void certificateRotationAndRevocationUnderLoadFailOnlyTheRevokedUser() throws Exception {
    assertThat(KV.run("certs", "create", "--dir", directory).code()).isZero();
    Tls tls = Tls.open(TlsFiles.authority(directory.resolve("ca.pem")));
    try (Node node = node();
        KvClient admin = client(node, tls, "admin")) {
      Accounts accounts = new Accounts(admin);
      Awaits.until("the administrator to exist", () -> tryCreateRole(accounts));
      for (String user : List.of("ann", "bob")) {
        accounts.putUser(user, "sesame", List.of("clerk"));
      }
      List<Thread> workers = new ArrayList<>();
      for (String user : List.of("ann", "ann", "bob", "bob")) {
        Thread worker = new Thread(() -> work(node, tls, user));
        workers.add(worker);
        worker.start();
      }
      Awaits.until("all workers to write", () -> started.getCount() == 0 && writes.get() > 1_000);

      BigInteger before = certificateSerial(node, tls);
      assertThat(KV.run("certs", "create", "--dir", directory, "--force").code()).isZero();
      Awaits.until("the new certificate", () -> !certificateSerial(node, tls).equals(before));
      assertThat(failures).isEmpty();

      accounts.changeRoles("bob", List.of());
      Awaits.until(
          "bob's writes to be forbidden", () -> failures.contains("bob " + ErrorCode.FORBIDDEN));
      long writesBefore = writes.get();
      Awaits.until("more writes by ann", () -> writes.get() > writesBefore + 1_000);
      stop.set(true);
      for (Thread worker : workers) {
        worker.join();
      }
      assertThat(failures).containsOnly("bob " + ErrorCode.FORBIDDEN);
    }
  }

  private static boolean tryCreateRole(Accounts accounts) {
    try {
      accounts.putRole("clerk", List.of(Grant.parse("read,write:default")));
      return true;
    } catch (KvException e) {
      return false;
    }
  }

  private void work(Node node, Tls tls, String user) {
    try (KvClient client = client(node, tls, user)) {
      Awaits.until("the node to accept " + user, () -> canRead(client));
      started.countDown();
      Bytes key = Bytes.utf8(user);
      while (!stop.get()) {
        try {
          client.keyspace("default").put(key, key);
          writes.incrementAndGet();
        } catch (KvException e) {
          failures.add(user + " " + e.code());
          if (e.code() == ErrorCode.FORBIDDEN) {
            return;
          }
        }
      }
    } catch (Exception e) {
      failures.add(user + " " + e);
    }
  }

  private static boolean canRead(KvClient client) {
    try {
      client.keyspace("default").get(Bytes.utf8("k"));
      return true;
    } catch (KvException e) {
      return false;
    }
  }
}
