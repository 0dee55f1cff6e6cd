package dev.quoin.kv.backup.s3;

import static dev.quoin.kv.backup.s3.Targets.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.backup.BackupTarget;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.tck.internal.FakeClock;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.gaul.s3proxy.S3Proxy;
import org.gaul.s3proxy.auth.AuthenticationType;
import org.gaul.s3proxy.nio2blob.TransientNio2BlobStore;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/** Tests the target against a real S3 server, which checks every signature. */
class S3TargetTest {
  private static final String LOCATION = "s3://backups/prod";
  private static final Bytes SMALL = Bytes.utf8("small");
  private static final Bytes LARGE = random(8 << 20);
  private static final TransientNio2BlobStore STORE = new TransientNio2BlobStore();

  private static S3Proxy server;

  private final Map<String, String> environment = Targets.environment(server.getPort());
  private final BackupTarget target = Targets.open(LOCATION, environment);

  private static S3Proxy start(int port) throws Exception {
    S3Proxy started =
        S3Proxy.builder()
            .blobStore(STORE)
            .endpoint(URI.create("http://127.0.0.1:" + port))
            .awsAuthentication(AuthenticationType.AWS_V4, Targets.ID, Targets.SECRET)
            .stopTimeout(0)
            .build();
    started.start();
    return started;
  }

  private static Bytes random(int length) {
    byte[] bytes = new byte[length];
    new Random(1).nextBytes(bytes);
    return Bytes.copyOf(bytes);
  }

  @BeforeAll
  static void startServer() throws Exception {
    STORE.createContainer("backups");
    server = start(0);
  }

  @AfterAll
  static void stopServer() throws Exception {
    server.stop();
  }

  @AfterEach
  void closeTarget() {
    target.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"s3://backups", "s3://backups/a/b", "s3://backups/a b+c&d=e~%41"})
  void s3BackupTargetWritesReadsListsAndDeletesObjects(String location) {
    try (BackupTarget files = Targets.open(location, environment)) {
      assertThat(files).hasToString(location);
      assertThat(files.list("f")).isEmpty();
      files.write("f", "empty", Bytes.EMPTY);
      files.write("f", "data", SMALL);
      files.write("f", "data", LARGE.slice(7, 100_007));
      files.write("f2", "other", SMALL);
      assertThat(files.read("f", "empty")).isEqualTo(Bytes.EMPTY);
      assertThat(files.read("f", "data")).isEqualTo(LARGE.slice(7, 100_007));
      assertThat(files.list("f")).isEqualTo(Map.of("data", 100_000L, "empty", 0L));
      files.delete("f", "data");
      files.delete("f", "data");
      assertThat(files.read("f", "data")).isNull();
    }
  }

  @Test
  void listReturnsTheObjectsOfAllPages() {
    List<String> names = IntStream.range(0, 1010).mapToObj(i -> "n" + i).toList();
    for (String name : names) {
      STORE.putBlob(
          PutObjectRequest.builder().bucket("backups").key("prod/many/" + name).build(),
          InputStream.nullInputStream());
    }
    assertThat(target.list("many").keySet()).isEqualTo(Set.copyOf(names));
  }

  @Test
  void s3RequestsFailWithANotFoundErrorWhenTheBucketIsMissing() {
    try (BackupTarget missing = Targets.open("s3://missing", environment)) {
      assertFails(ErrorCode.NOT_FOUND, "create the bucket missing", () -> missing.read("f", "n"));
      assertFails(ErrorCode.NOT_FOUND, "cannot list", () -> missing.list("f"));
      assertFails(ErrorCode.NOT_FOUND, "cannot write", () -> missing.write("f", "n", SMALL));
    }
  }

  @Test
  void requestsUseTheNewSecretAfterTheSecretFileChanges(@TempDir Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("secret"), "revoked\n");
    environment.remove("AWS_SECRET_ACCESS_KEY");
    environment.put("AWS_SECRET_ACCESS_KEY_FILE", file.toString());
    try (BackupTarget rotated = Targets.open(LOCATION, environment)) {
      assertFails(ErrorCode.UNAUTHENTICATED, "AWS_SECRET_ACCESS_KEY", () -> rotated.list("f"));
      Files.writeString(file, "");
      assertFails(ErrorCode.IO_ERROR, "is empty", () -> rotated.list("f"));
      Files.writeString(file, Targets.SECRET + "\n");
      assertThat(rotated.list("f")).isEmpty();
    }
  }

  @Test
  void requestsSucceedAgainAfterTheServerRestarts() throws Exception {
    int port = FreePorts.next(1);
    try (BackupTarget files = Targets.open(LOCATION, Targets.environment(port))) {
      for (int round = 0; round < 2; round++) {
        assertFails(ErrorCode.UNAVAILABLE, "127.0.0.1:" + port, () -> files.write("f", "n", SMALL));
        S3Proxy restarted = start(port);
        try {
          assertThat(files.list("f")).isEmpty();
        } finally {
          restarted.stop();
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"CUT, UNAVAILABLE", "STALL, DEADLINE_EXCEEDED"})
  void interruptedS3UploadReportsAnUnknownOutcomeAndKeepsTheOldObject(
      FaultyLink.Fault fault, ErrorCode code) throws Exception {
    target.write("up", "n", SMALL);
    try (FaultyLink link = new FaultyLink(server.getPort(), fault);
        BackupTarget faulty = through(link)) {
      KvException failure = assertFails(code, "cannot write", () -> faulty.write("up", "n", LARGE));
      assertThat(failure.outcome()).isEqualTo(Outcome.IN_DOUBT);
    }
    assertThat(target.read("up", "n")).isEqualTo(SMALL);
  }

  @ParameterizedTest
  @CsvSource({"CUT, UNAVAILABLE, the connection failed", "STALL, DEADLINE_EXCEEDED, no progress"})
  void downloadFailsWhenTheConnectionDropsOrStalls(
      FaultyLink.Fault fault, ErrorCode code, String text) throws Exception {
    target.write("down", "n", LARGE.slice(0, 500_000));
    try (FaultyLink link = new FaultyLink(server.getPort(), fault);
        BackupTarget faulty = through(link)) {
      assertThat(assertFails(code, text, () -> faulty.read("down", "n")).outcome())
          .isEqualTo(Outcome.NOT_APPLIED);
    }
  }

  private static BackupTarget through(FaultyLink link) {
    FakeClock clock = new FakeClock();
    link.onStall(() -> clock.advanceOnEachRead(Duration.ofSeconds(16)));
    return Targets.open(LOCATION, link.port(), clock);
  }

  @ParameterizedTest
  @CsvSource({"CLOSED", "CANCELLED"})
  void closeOrInterruptAbortsAStalledUpload(ErrorCode code) throws Exception {
    try (FaultyLink link = new FaultyLink(server.getPort(), FaultyLink.Fault.STALL);
        BackupTarget faulty = Targets.open(LOCATION, Targets.environment(link.port()))) {
      CompletableFuture<KvException> failure = new CompletableFuture<>();
      Thread writer =
          new Thread(() ->
              failure.complete(
                  catchThrowableOfType(KvException.class, () -> faulty.write("up", "n", LARGE))));
      writer.start();
      Awaits.until(link::isStalled);
      if (code == ErrorCode.CLOSED) {
        faulty.close();
      } else {
        writer.interrupt();
      }
      assertThat(failure.get(60, TimeUnit.SECONDS).code()).isEqualTo(code);
    }
  }

  @Test
  void s3BackupTargetRejectsInvalidNamesOversizedFilesAndUseAfterClose() {
    assertFails(ErrorCode.INVALID_ARGUMENT, "folder: ..", () -> target.list(".."));
    assertFails(ErrorCode.INVALID_ARGUMENT, "file name: a/b", () -> target.read("f", "a/b"));
    Bytes huge = UnsafeBytes.wrap(new byte[Transfer.MAX_BYTES + 1]);
    assertFails(ErrorCode.TOO_LARGE, "64 MiB", () -> target.write("f", "n", huge));
    target.close();
    assertFails(ErrorCode.CLOSED, "is closed", () -> target.list("f"));
  }
}
