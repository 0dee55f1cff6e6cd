package dev.quoin.kv.member;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.inject.Guice;
import com.google.inject.Injector;
import com.google.inject.Stage;
import dev.quoin.kv.Kv;
import dev.quoin.kv.server.NodeParts;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.transport.grpc.GrpcOptions;
import dev.quoin.kv.transport.grpc.GrpcTransportModule;
import dev.quoin.kv.transport.netty.NettyTransportModule;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
final class KvMemberModuleTest {
  @TempDir Path home;
  @RegisterExtension final Members members = new Members();

  @Test
  void memberStartsOnFirstInjectionAndStopsWithItsKv() {
    Injector injector =
        Guice.createInjector(Stage.PRODUCTION, new KvMemberModule(members.builder(home, 0, 1)));
    assertThat(home).isEmptyDirectory();
    try (Kv kv = injector.getInstance(Kv.class)) {
      assertThat(injector.getInstance(KvMember.class).kv()).isSameAs(kv);
      kv.keyspace("users").put(utf8("a"), utf8("1"));
    }
    Kv reopened = members.start(members.builder(home, 0, 1)).kv();
    assertThat(reopened.keyspace("users").get(utf8("a"))).isPresent();
  }

  @Test
  void transportModuleServesBothTheNodeAndItsClient() {
    Injector injector =
        Guice.createInjector(
            new KvMemberModule(members.builder(home, 0, 1)),
            new GrpcTransportModule(GrpcOptions.defaults()));
    try (KvMember member = injector.getInstance(KvMember.class)) {
      member.kv().keyspace("users").put(utf8("a"), utf8("1"));
      assertThat(member.node().config().listeners().get(0).transport()).isEqualTo("grpc");
    }
  }

  @Test
  void injectionAfterAFailedStartStillHasItsTransport() {
    KvMember occupant = members.start(members.builder(home, 0, 1));
    Injector injector =
        Guice.createInjector(
            new KvMemberModule(members.builder(home, 0, 1)), new NettyTransportModule());
    assertThatThrownBy(() -> injector.getInstance(Kv.class)).hasMessageContaining("member m0");
    occupant.close();
    try (Kv kv = injector.getInstance(Kv.class)) {
      kv.keyspace("users").put(utf8("a"), utf8("1"));
    }
  }

  @Test
  void injectionAfterAFailureToBuildTheClientStillHasItsTransport() {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    KvMemberBuilder builder =
        members
            .builder(home, 0, 1)
            .client(client ->
                client.timeout(
                    isFirst.getAndSet(false) ? Duration.ofSeconds(-1) : Members.TIMEOUT));
    Injector injector =
        Guice.createInjector(new KvMemberModule(builder), new NettyTransportModule());
    assertThatThrownBy(() -> injector.getInstance(Kv.class)).hasMessageContaining("timeout");
    try (Kv kv = injector.getInstance(Kv.class)) {
      kv.keyspace("users").put(utf8("a"), utf8("1"));
      assertThat(kv.keyspaces()).contains("users");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"netty", "grpc"})
  void memberWhoseBoundTransportLacksTlsIsNotReadyAndNamesTheRemedy(String transport)
      throws Exception {
    X509Bundle ca =
        new CertificateBuilder().subject("CN=ca").setIsCertificateAuthority(true).buildSelfSigned();
    X509Bundle own =
        new CertificateBuilder().subject("CN=node").addSanIpAddress("127.0.0.1").buildIssuedBy(ca);
    Path caFile = Files.writeString(home.resolve("ca.pem"), ca.getCertificatePEM());
    Path pem =
        Files.writeString(
            home.resolve("node.pem"), own.getCertificatePEM() + own.getPrivateKeyPEM());
    Injector injector =
        Guice.createInjector(
            new KvMemberModule(
                members
                    .builder(home, 0, 1)
                    .tls(pem, pem, caFile)
                    .client(client -> client.timeout(Duration.ofSeconds(1)))),
            transport.equals("grpc")
                ? new GrpcTransportModule(GrpcOptions.defaults())
                : new NettyTransportModule());
    try (KvMember member = injector.getInstance(KvMember.class)) {
      Awaits.until(() -> member.problem().orElseThrow().contains("needs its own TLS options"));
      assertThat(member.isReady()).isFalse();
    }
  }

  @Test
  void partsOfTheBuilderAreRejectedBecauseTheModulesSupplyThem() {
    KvMemberBuilder builder = KvMember.builder().parts(NodeParts.discovered());
    assertThatThrownBy(() -> Guice.createInjector(new KvMemberModule(builder)))
        .hasMessageContaining("remove parts(…)");
  }
}
