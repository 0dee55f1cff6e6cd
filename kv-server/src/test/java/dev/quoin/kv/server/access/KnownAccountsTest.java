package dev.quoin.kv.server.access;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.server.config.SecurityConfig;
import dev.quoin.kv.server.dispatch.FakeResponder;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.reference.VirtualTime;
import io.netty.pkitesting.CertificateBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Access control in simulated time, in front of a node that admits no request. */
final class KnownAccountsTest {
  @TempDir Path directory;
  private final VirtualTime time = new VirtualTime(1);
  private final FakeAccounts store = new FakeAccounts();
  private X509Certificate ann;
  private AccessControl control;

  @BeforeEach
  void prepare() throws Exception {
    ann =
        new CertificateBuilder()
            .ecp256()
            .subject("CN=ann")
            .setIsCertificateAuthority(true)
            .buildSelfSigned()
            .getCertificate();
    store.entries.add(FakeAccounts.administrator("ann"));
    start();
  }

  private void start() {
    SecurityConfig.Audit audit =
        new SecurityConfig.Audit(directory.resolve("audit"), false, 1 << 20, 1);
    control =
        store.start(
            new SecurityConfig(
                true,
                "ann",
                "",
                audit,
                new SecurityConfig.Tokens(
                    null, "quoin", "quoin", "roles", null, Map.of(), List.of())),
            directory,
            time.platform().withFiles(Platform.system().files()));
  }

  @AfterEach
  void stop() {
    control.close();
  }

  private boolean acceptsAnn() {
    return control.isValid(control.identifyCertificate(ann, "host"));
  }

  @Test
  void removalAppliesWithinASecondAlthoughAReadIsLateAndNothingIsAdmitted() {
    Response old = new Response.Page(List.copyOf(store.entries), false);
    store.entries.clear();
    store.defersReads = true;
    time.advance(Duration.ofMillis(500));
    assertThat(acceptsAnn()).isTrue();
    store.defersReads = false;
    time.advance(Duration.ofMillis(400));
    assertThat(acceptsAnn()).isFalse();

    store.deferredReads.get(0).answer(old);
    time.advance(Duration.ofMillis(1));
    assertThat(acceptsAnn()).isFalse();
  }

  @Test
  void failedReadKeepsTheAccountsAndHungReadsAreBounded() {
    store.defersReads = true;
    time.advance(Duration.ofHours(1));
    assertThat(store.deferredReads).hasSizeBetween(1, 64);
    store.deferredReads.get(0).fail(KvException.notApplied(ErrorCode.NOT_FOUND, "no such group"));
    time.advance(Duration.ofMillis(1));
    assertThat(acceptsAnn()).isTrue();
    assertThat(control.accountsAge()).isGreaterThan(Duration.ofHours(1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void savedCopyIsUsedOnlyIfItIsIntact(boolean isIntact) throws Exception {
    control.close();
    byte[] saved = Files.readAllBytes(directory.resolve("accounts"));
    if (!isIntact) {
      saved[saved.length - 1] ^= 1;
    }
    Files.write(directory.resolve("accounts"), saved);
    store.defersReads = true;
    start();
    time.advance(Duration.ofSeconds(4));
    assertThat(acceptsAnn()).isEqualTo(isIntact);
  }

  @Test
  void certificateLoginsAreAuditedOnceAMinute() throws Exception {
    for (int second = 0; second < 90; second++) {
      assertThat(acceptsAnn()).isTrue();
      time.advance(Duration.ofSeconds(1));
    }
    assertThat(Files.readAllLines(directory.resolve("audit"))).hasSize(2);
  }

  @Test
  void nodeRefusesAPlainDeleteOfTheLastAdministrator() {
    FakeResponder responder = new FakeResponder().from(control.identifyCertificate(ann, "host"));
    control.handle(
        RequestContext.until(0),
        new Request.Delete(Accounts.KEYSPACE, utf8("user/ann"), DeleteOptions.ALWAYS),
        responder);
    assertThat(responder.code()).isEqualTo(ErrorCode.CONDITION_FAILED);
  }
}
