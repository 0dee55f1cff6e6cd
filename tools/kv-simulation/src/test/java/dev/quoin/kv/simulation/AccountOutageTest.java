package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.SimulatedLogins;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Logins on a node that cannot read the accounts from a majority. */
@Tag("simulation")
final class AccountOutageTest {
  private final SimulationOptions options =
      SimulatedLogins.enable(SimulationOptions.defaults().shards(1));
  private final ClusterDriver cluster = ClusterDriver.start(options, 1);
  private final Keyspace accounts = cluster.client().keyspace(Identity.ACCOUNTS);

  @BeforeEach
  void createUsers() {
    accounts.put(SimulatedLogins.key("ann"), SimulatedLogins.account("ann"));
    SimulatedLogins.awaitUser(cluster, "ann");
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private Optional<ErrorCode> refusal(String user) {
    return cluster.await(SimulatedLogins.refusal(cluster.node("n1"), user));
  }

  @Test
  void loneNodeServesItsLastKnownUsersAndItsEventualPoolAfterAPowerLoss() {
    cluster.setUp(new Request.CreatePool("loose", PoolMode.EVENTUAL, 1, ""));
    cluster.setUp(new Request.CreateKeyspace("carts", "loose", RouteRule.whole()));
    accounts.delete(SimulatedLogins.key("ann"));
    cluster.run(Duration.ofSeconds(3));
    cluster.nodes().forEach(cluster::losePower);
    cluster.run(Duration.ofHours(1));
    cluster.restart("n1");
    SimulatedLogins.awaitUser(cluster, "admin");

    Keyspace carts = cluster.client().keyspace("carts");
    carts.put(utf8("a"), utf8("1"));
    assertThat(carts.get(utf8("a"))).isPresent();
    assertThat(refusal("ann")).contains(ErrorCode.UNAVAILABLE);
    assertThat(cluster.node("n1").facts().number("accounts_age_seconds")).isBetween(3_590L, 3_660L);
  }

  @Test
  void returningNodeNeverAcceptsAUserWhoWasRemovedMeanwhile() {
    cluster.kill("n1");
    accounts.delete(SimulatedLogins.key("ann"));
    cluster.restart("n1");
    for (int i = 0; i < 200; i++) {
      assertThat(refusal("ann")).isPresent();
      cluster.run(Duration.ofMillis(20));
    }
    assertThat(refusal("ann")).contains(ErrorCode.UNAUTHENTICATED);
  }

  @Test
  void isolatedNodeWarnsOfTheAgeOfItsAccountsUntilItReadsThemAgain() {
    cluster.cut("n1");
    accounts.delete(SimulatedLogins.key("ann"));
    cluster.run(Duration.ofSeconds(12));
    assertThat(refusal("ann")).isEmpty();
    assertThat(cluster.node("n1").facts().all()).containsKey("warning_accounts");
    assertThat(cluster.node("n2").facts().all()).doesNotContainKey("warning_accounts");

    cluster.heal();
    cluster.run(Duration.ofSeconds(1));
    assertThat(refusal("ann")).contains(ErrorCode.UNAUTHENTICATED);
    assertThat(cluster.node("n1").facts().all()).doesNotContainKey("warning_accounts");
  }
}
