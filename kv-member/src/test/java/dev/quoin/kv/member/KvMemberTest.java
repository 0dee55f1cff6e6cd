package dev.quoin.kv.member;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.shard.space.Fullness;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.tls.TlsFiles;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.netty.NettyOptions;
import dev.quoin.kv.transport.netty.NettyTransport;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Isolated, because the memory budget belongs to the process. */
@Isolated
@Tag("integration")
final class KvMemberTest {
  @TempDir Path home;
  @RegisterExtension final Members members = new Members();

  @Test
  void membersThatStartInTurnShareTheirDataAndSurviveTheLossOfOne() {
    KvMember first = members.start(members.builder(home, 0, 3));
    assertFails(
        ErrorCode.DEADLINE_EXCEEDED,
        () -> first.awaitCluster(Duration.ofMillis(50)),
        "only when all members run");
    KvMember second = members.start(members.builder(home, 1, 3));
    KvMember third = members.start(members.builder(home, 2, 3));
    List.of(first, second, third).forEach(member -> member.awaitCluster(Members.TIMEOUT));

    first.kv().keyspace("users").put(utf8("a"), utf8("1"));
    first.close();
    assertThat(first.isReady()).isFalse();
    assertFails(ErrorCode.CLOSED, () -> first.awaitCluster(Members.TIMEOUT));
    second.kv().keyspace("users").put(utf8("b"), utf8("2"));

    KvMember again = members.start(members.builder(home, 0, 3));
    again.awaitCluster(Members.TIMEOUT);
    assertThat(again.kv().keyspace("users").get(utf8("a"))).isPresent();
    assertThat(again.kv().keyspace("users").get(utf8("b"))).isPresent();
  }

  @Test
  void keyspaceRegisteredBeforeTheClusterFormsIsSpreadByItsFirstUse() {
    KvClient kv =
        members
            .start(members.builder(home, 0, 2).client(c -> c.timeout(Duration.ofSeconds(30))))
            .kv();
    List<String> spread = List.of("put", "transaction", "capacity");
    spread.forEach(kv.admin()::spreadOnFirstUse);
    // The code is that of the last attempt, which the deadline may cut off.
    assertThatThrownBy(
            () -> kv.keyspace("put").withTimeout(Duration.ofSeconds(1)).put(utf8("a"), utf8("1")))
        .isInstanceOfSatisfying(
            KvException.class,
            failure -> {
              assertThat(failure.code()).isIn(ErrorCode.UNAVAILABLE, ErrorCode.DEADLINE_EXCEEDED);
              assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
            });
    members.start(members.builder(home, 1, 2)).awaitCluster(Members.TIMEOUT);

    kv.keyspace("put").put(utf8("a"), utf8("1"));
    kv.transact(transaction -> {
      transaction.put("transaction", utf8("a"), utf8("1"));
      transaction.put("other", utf8("a"), utf8("1"));
      return null;
    });
    kv.setCapacity("capacity", Capacity.ofEntries(1000));

    var routes = kv.admin().map().keyspaces();
    assertThat(spread).allMatch(name -> routes.get(name).rule().equals(RouteRule.whole()));
    assertThat(routes.get("other").rule()).isEqualTo(RouteRule.single());
  }

  @Test
  void budgetLimitsItsOwnNodeAndNothingElse() throws Exception {
    long before = ProcessMemory.limitBytes();
    List<KvMember> both =
        List.of(
            members.start(
                members
                    .builder(home, 0, 2)
                    .memoryBytes(72 << 20)
                    .setting("listeners.main.max-frame", "2 MiB")),
            members.start(
                members
                    .builder(home, 1, 2)
                    .memoryBytes(112 << 20)
                    .setting("listeners.main.max-frame", "2 MiB")));
    both.forEach(member -> member.awaitCluster(Members.TIMEOUT));
    Cluster cluster = Objects.requireNonNull(both.get(0).node().cluster());
    Awaits.until(() -> cluster.fullness().size() == 2);

    assertThat(ProcessMemory.limitBytes()).isEqualTo(before);
    assertThat(both)
        .map(member -> member.node().config().dispatch().byteLimit())
        .containsExactly(9L << 20, 14L << 20);
    assertThat(cluster.fullness().values())
        .map(it -> it.memory().limitBytes())
        .containsExactly(
            Fullness.Use.ofMemory(0, 32 << 20).limitBytes(),
            Fullness.Use.ofMemory(0, 64 << 20).limitBytes());
    assertThat(both.get(0).node().config().cluster().heartbeat()).isEqualTo(Duration.ofMillis(250));
  }

  @Test
  void smallBudgetShortensTheLogsOfManyShards() {
    KvMember member =
        members
            .cluster(home, 1, it -> it.memoryBytes(32 << 20).setting("cluster.shards", "32"))
            .get(0);
    Keyspace keyspace = member.kv().keyspace(Kv.DEFAULT_KEYSPACE);
    Cluster cluster = Objects.requireNonNull(member.node().cluster());

    while (cluster.replicas().stream().filter(it -> it.snapshotIndex() > 256).count() < 16) {
      assertThat(cluster.replicas()).allMatch(it -> it.lastIndex() < 5_000);
      IntStream.range(0, 64)
          .mapToObj(i -> keyspace.async().put(utf8("k" + i), Bytes.EMPTY))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  @Test
  @Tag("campaign")
  void secureMembersServeTheirApplicationAndOnlyAuthenticatedClients() throws Exception {
    X509Bundle ca =
        new CertificateBuilder().subject("CN=ca").setIsCertificateAuthority(true).buildSelfSigned();
    X509Bundle own =
        new CertificateBuilder().subject("CN=node").addSanIpAddress("127.0.0.1").buildIssuedBy(ca);
    Path caFile = Files.writeString(home.resolve("ca.pem"), ca.getCertificatePEM());
    Path pem =
        Files.writeString(
            home.resolve("node.pem"), own.getCertificatePEM() + own.getPrivateKeyPEM());
    List<KvMember> all =
        members.cluster(
            home,
            2,
            builder ->
                builder
                    .tls(pem, pem, caFile)
                    .client(client -> client.timeout(Members.TIMEOUT))
                    .setting("quoin.security.enabled", "true")
                    .setting("security.administrator.password", "open ${sesame} \"now\""));
    all.get(0).kv().keyspace("users").put(utf8("a"), utf8("1"));
    assertThat(all.get(1).kv().keyspace("users").get(utf8("a"))).isPresent();
    assertThat(all.get(0).node().config().cluster().tls()).isNotNull();

    NettyOptions tls = NettyOptions.builder().tls(Tls.open(TlsFiles.authority(caFile))).build();
    try (KvClient stranger =
        KvClient.builder()
            .transport(NettyTransport.client(tls))
            .endpoints("127.0.0.1:" + members.port(0))
            .build()) {
      assertFails(ErrorCode.UNAUTHENTICATED, stranger::keyspaces);
    }
  }

  @Test
  @Tag("campaign")
  void memberWhoseClientCannotLogInIsNotReadyUntilItHasTheRightPassword() throws Exception {
    Supplier<KvMemberBuilder> secure =
        () ->
            members
                .builder(home, 0, 1)
                .setting("security.enabled", "true")
                .setting("cluster.peer.trusted-network", "true");
    String setting = "security.administrator.password";
    try (KvMember first = members.start(secure.get().setting(setting, "first-password"))) {
      first.awaitCluster(Members.TIMEOUT);
    }
    for (KvMemberBuilder wrong :
        List.of(secure.get(), secure.get().setting(setting, "other-password"))) {
      try (KvMember member = members.start(wrong)) {
        Awaits.until(() -> member.problem().orElseThrow().contains("cannot log in"));
        assertThat(member.isReady()).isFalse();
        assertFails(
            ErrorCode.DEADLINE_EXCEEDED,
            () -> member.awaitCluster(Duration.ofMillis(50)),
            "only creates the first user");
      }
    }

    AtomicReference<String> password = new AtomicReference<>("other-password");
    KvMember member =
        members.start(
            secure
                .get()
                .client(
                    client -> client.credentials(() -> new Credentials("admin", password.get()))));
    Awaits.until(() -> member.problem().orElseThrow().contains("cannot log in"));
    password.set("first-password");
    member.awaitCluster(Members.TIMEOUT);
    assertThat(member.isReady()).isTrue();
  }

  @Test
  @Tag("campaign")
  void newMemberSaysThatItWaitsToBeAddedAndThenServesTheData() throws Exception {
    KvMember first = members.cluster(home, 1, builder -> builder).get(0);
    first.kv().keyspace("users").put(utf8("a"), utf8("1"));
    KvMember second = members.start(members.builder(home, 1, 2));
    Awaits.until(() -> second.problem().orElseThrow().contains("waits for `kv node add m1`"));
    assertThat(second.isReady()).isFalse();

    first.kv().admin().changeNode("m1", Request.NodeChange.ADD, false);
    second.awaitCluster(Members.TIMEOUT);
    first.close();
    members.start(members.builder(home, 0, 2)).awaitCluster(Members.TIMEOUT);
    assertThat(second.kv().keyspace("users").get(utf8("a"))).isPresent();
  }

  @Test
  void clientMustHaveTheTransportOfTheListener() {
    KvMemberBuilder builder =
        members.builder(home, 0, 1).setting("listeners.main.transport", "grpc");
    assertFails(ErrorCode.INVALID_ARGUMENT, builder::start, "grpc", "would use netty");

    KvMember member = members.start(builder.clientTransport(GrpcTransport.client()));
    member.awaitCluster(Members.TIMEOUT);
    member.kv().keyspace("users").put(utf8("a"), utf8("1"));
    assertThat(member.kv().keyspaces()).contains("users");
  }

  @Test
  void restartWithAWrongNameDirectoryOrListFailsAndLeavesTheClusterIntact() {
    List<KvMember> all = members.cluster(home, 3, builder -> builder);
    all.get(0).kv().keyspace("users").put(utf8("a"), utf8("1"));
    all.get(0).close();
    all.get(1).close();
    Path embedded = home.resolve("embedded");
    EmbeddedKv.open(MmapEngine.open(MmapOptions.at(embedded))).close();

    assertFails(
        ErrorCode.INVALID_ARGUMENT,
        members.builder(home, 1, 3).directory(home.resolve("m0"))::start,
        "member m1",
        "belongs to node m0");
    assertFails(
        ErrorCode.INVALID_ARGUMENT, members.builder(home, 0, 1)::start, "member m0", "[m1, m2]");
    assertFails(
        ErrorCode.WRONG_ENGINE,
        members.builder(home, 0, 3).directory(embedded)::start,
        "member m0");

    KvMember corrected = members.start(members.builder(home, 0, 3));
    assertThat(corrected.kv().keyspace("users").get(utf8("a"))).isPresent();
  }

  @Test
  void newMembersWithDifferentListsFormNoClusterAndSayWhy() throws Exception {
    KvMember first = members.start(members.builder(home, 0, 2));
    KvMember second = members.start(members.builder(home, 1, 3));
    Awaits.until(() -> first.problem().orElseThrow().contains("the same list"));
    assertThat(first.isReady()).isFalse();
    assertThat(second.problem()).isPresent();
  }

  @Test
  void secondInstanceWithTheSameNameOrDirectoryFailsToStart() {
    members.start(members.builder(home, 0, 3));
    assertFails(
        ErrorCode.IN_USE,
        members.builder(home, 0, 3).directory(home.resolve("other"))::start,
        "member m0");
    assertFails(
        ErrorCode.IN_USE,
        members.builder(home, 1, 3).directory(home.resolve("m0"))::start,
        "member m1",
        home.resolve("m0").toString());
  }
}
