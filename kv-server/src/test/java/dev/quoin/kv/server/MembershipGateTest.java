package dev.quoin.kv.server;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.runtime.Closers;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.tck.Awaits;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class MembershipGateTest {
  private static final String CLUSTER =
      """
      quoin.node.name = n%1$s
      quoin.cluster {
        founders.n1 = "localhost:7501"
        peer { transport = loopback, endpoint = "localhost:750%1$s" }
        shards = 1
        heartbeat = 50 ms
      }
      """;

  @TempDir Path directory;
  private final Nodes nodes = new Nodes();
  private final Closers opened = new Closers();
  private Connection member;
  private Connection applicant;

  @BeforeEach
  void startAFounderAndAJoiningNode() throws Exception {
    Node founder = start(1);
    opened.add(founder::close);
    Node joining = start(2);
    opened.add(joining::close);
    ClientTransport client = nodes.network.client();
    opened.add(client::close);
    member = nodes.connect(client, founder);
    applicant = nodes.connect(client, joining);
    Awaits.until(() -> ClusterNodesTest.isReady(member));
    Awaits.until(() -> joining.facts().get("node_feature_levels").contains("n2="));
  }

  @AfterEach
  void stop() {
    opened.close();
  }

  private Node start(int number) {
    return Node.start(
        Nodes.config(directory.resolve("n" + number), CLUSTER.formatted(number)), nodes.parts());
  }

  @Test
  void joiningNodeRejectsDataRequestsUntilAdmittedByAMember() throws Exception {

    Nodes.call(
        member, new Request.Put(Identity.ACCOUNTS, utf8("user"), utf8("1"), PutOptions.ALWAYS));
    Awaits.until(() -> isRejected(applicant, new Request.GetShardMap(0)));
    Request admit = new Request.ChangeNode("n2", Request.NodeChange.ADD, false);
    for (Request request :
        List.of(
            new Request.Get("default", utf8("ready"), ReadOptions.DEFAULT),
            new Request.Put("default", utf8("ready"), utf8("2"), PutOptions.ALWAYS),
            new Request.Scan("default", Scan.all(), 1),
            new Request.ListKeyspaces(),
            admit)) {
      assertThatThrownBy(() -> Nodes.call(applicant, request))
          .isInstanceOf(KvException.class)
          .hasMessageContaining("kv node add n2");
    }
    assertThat(Nodes.call(applicant, new Request.Describe())).hasSize(1);

    Nodes.call(member, admit);
    // The cluster has users, and this node has no security settings.
    Awaits.until(() ->
        catchThrowable(() -> Nodes.call(applicant, Nodes.get("ready"))) instanceof KvException e
            && e.getMessage().contains("quoin.security.enabled is not set"));
    assertThat(Nodes.call(applicant, new Request.Describe()).toString())
        .contains("warning_security");
    assertThat(ClusterNodesTest.isReady(member)).isTrue();
  }

  @Test
  void joiningNodeAcceptsTheAddNodeCommandIfAuthenticationIsDisabled() throws Exception {
    assertThat(isRejected(applicant, new Request.ListKeyspaces())).isTrue();
    Nodes.call(applicant, new Request.ChangeNode("n2", Request.NodeChange.ADD, false));
    Awaits.until(() -> ClusterNodesTest.isReady(applicant));
  }

  private static boolean isRejected(Connection connection, Request request) {
    return catchThrowable(() -> Nodes.call(connection, request)) instanceof KvException e
        && e.code() == ErrorCode.UNAVAILABLE;
  }
}
