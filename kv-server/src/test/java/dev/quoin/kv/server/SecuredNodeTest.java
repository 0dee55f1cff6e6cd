package dev.quoin.kv.server;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.transport.Identity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What surrounds the permission check on a running node. */
final class SecuredNodeTest {
  @TempDir Path directory;
  private SecuredNodes nodes;

  @BeforeEach
  void prepare() {
    nodes = new SecuredNodes(directory);
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  @Test
  void readersTransactionSeesAnAbsentKeyspaceAsAnEmptyOne() throws Exception {
    nodes.startStandalone();
    nodes.grant(Map.of("reader", "read:*"));
    nodes.asAdmin(SampleRequests.OWN.put());
    nodes.asAdmin(new Request.CreateKeyspace("empty", "", RouteRule.single()));
    for (int failing = 0; failing < 16; failing++) {
      assertThat(nodes.call("reader", transaction("absent", failing)))
          .isEqualTo(nodes.asAdmin(transaction("empty", failing)));
    }
    assertThat(nodes.asAdmin(new Request.ListKeyspaces()).toString()).doesNotContain("absent");
  }

  /** Returns a transaction with four checks, of which those in the bit set fail. */
  private static Request transaction(String keyspace, int failing) {
    List<Check> checks = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      checks.add(
          new Check.Unchanged(
              i % 2 == 0 ? keyspace : "shop",
              utf8("none"),
              ((failing >> i) & 1) == 0 ? null : new Version(1, 0)));
    }
    Request get = new SampleRequests(keyspace, utf8("a")).get();
    return new Request.Transact(
        checks,
        List.of(get, SampleRequests.OWN.get()),
        List.of(SampleRequests.OWN.get(), get, get));
  }

  @Test
  @Tag("integration")
  void tenantDropsItsKeyspaceOnlyIfThatRemovesNoQuota() throws Exception {
    nodes.startCluster();
    nodes.grant(Map.of("owner", "read,write,admin:shop"));
    Request drop = new Request.DropKeyspace("shop");
    nodes.asAdmin(SampleRequests.OWN.put());
    assertThat(nodes.call("owner", drop)).isEqualTo(Response.Done.INSTANCE);

    nodes.asAdmin(SampleRequests.OWN.put());
    nodes.asAdmin(new Request.Administer(Request.Action.SET_QUOTA, "shop", 1 << 20));
    assertThat(nodes.call(1, "owner", Nodes.context(), drop))
        .hasFieldOrPropertyWithValue("code", ErrorCode.FORBIDDEN);
    assertThat(nodes.all.get(1).facts()).containsKey("quota_shop");
    assertThat(nodes.asAdmin(drop)).isEqualTo(Response.Done.INSTANCE);
  }

  @Test
  void keyspaceOfTheUsersIsDroppedOnlyOnceItIsEmpty() throws Exception {
    nodes.startStandalone();
    nodes.grant(Map.of("owner", "read,write,admin:" + Identity.ACCOUNTS));
    Request drop = new Request.DropKeyspace(Identity.ACCOUNTS);
    assertFails(ErrorCode.INVALID_ARGUMENT, () -> nodes.asAdmin(drop), "users and roles");
    assertThat(nodes.call("owner", drop)).isInstanceOf(Response.Failed.class);
    nodes.close();

    try (Node open = nodes.probed.start("n0", directory, "quoin.security.enabled = false")) {
      assertFails(ErrorCode.INVALID_ARGUMENT, () -> nodes.asAdmin(drop), "users and roles");
      nodes.asAdmin(new Request.DeleteRange(Identity.ACCOUNTS, KeyRange.all()));
      assertThat(nodes.asAdmin(drop)).isEqualTo(Response.Done.INSTANCE);
      assertThat(open.facts()).doesNotContainKey("warning_security");
    }
  }

  @Test
  void storeWithUsersIsServedWithoutAuthenticationOnlyOnRequestAndWithAWarning() throws Exception {
    nodes.startStandalone();
    nodes.put(Identity.ACCOUNTS, "note", "");
    assertThat(nodes.probed.probe("n0").metrics()).contains("quoin_server_accounts_age_seconds");
    nodes.close();
    assertThatThrownBy(() -> nodes.probed.start("n0", directory, ""))
        .hasMessageContaining("quoin.security.enabled is not set");
    try (Node open = nodes.probed.start("n0", directory, "quoin.security.enabled = false")) {
      assertThat(open.facts().get("warning_security")).contains("does not authenticate");
      assertThat(nodes.call("guest", Nodes.put("a", "1"))).isInstanceOf(Response.Written.class);
    }
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void newDirectoryAndAuditLogArePrivateAndExistingOnesKeepTheirModes() throws Exception {
    nodes.startStandalone();
    nodes.close();
    List<Path> paths = List.of(directory.resolve("n0"), nodes.audit(0));
    assertThat(paths).map(SecuredNodeTest::mode).containsExactly("rwx------", "rw-------");

    for (Path path : paths) {
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-x---"));
    }
    nodes = new SecuredNodes(directory);
    nodes.startStandalone();
    assertThat(paths).map(SecuredNodeTest::mode).containsOnly("rwxr-x---");
    assertThat(SecurityWarnings.isOpenToOthers(paths.get(0))).isFalse();
    Files.setPosixFilePermissions(paths.get(0), PosixFilePermissions.fromString("rwxr-xr-x"));
    assertThat(SecurityWarnings.isOpenToOthers(paths.get(0))).isTrue();
  }

  @Test
  void checkReportsTheMissingSettingOfANodeThatHasSavedAccounts() throws Exception {
    Files.createFile(directory.resolve(NodeAssembly.ACCOUNTS_FILE));
    NodeParts parts = new Nodes().parts();
    assertThat(NodeCheck.problems(Nodes.config(directory, ""), parts)).hasSize(1);
    assertThat(NodeCheck.problems(Nodes.config(directory, "quoin.security.enabled = false"), parts))
        .isEmpty();
  }

  private static String mode(Path path) {
    try {
      return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
