package dev.quoin.kv.backup.s3;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import java.net.URI;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The expected signatures are those of the examples in Amazon's S3 API reference. */
class SignerTest {
  private static final String BUCKET = "https://examplebucket.s3.amazonaws.com";
  private static final Signer SIGNER =
      new Signer(
          new Credentials("example", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY", ""),
          "us-east-1",
          Instant.parse("2013-05-24T00:00:00Z"));

  private static String sign(String method, String path, Map<String, String> headers, String body) {
    return SIGNER
        .sign(method, URI.create(BUCKET + path), headers, Bytes.utf8(body))
        .get("authorization");
  }

  @Test
  void signaturesMatchTheExamplesInTheS3Reference() {
    assertThat(sign("GET", "/test.txt", Map.of("range", "bytes=0-9"), ""))
        .endsWith("f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41");
    assertThat(sign("GET", "/?max-keys=2&prefix=J", Map.of(), ""))
        .endsWith("34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7");
    Map<String, String> headers =
        Map.of(
            "date", "Fri, 24 May 2013 00:00:00 GMT", "x-amz-storage-class", "REDUCED_REDUNDANCY");
    assertThat(sign("PUT", "/test%24file.text", headers, "Welcome to Amazon S3."))
        .endsWith("98ad721746da40c64f1a55b78f14c238d841ea1380cd77a1b5971af0ece108bd");
  }

  @Test
  void s3RequestSignerSignsTheSessionTokenAndHidesSecretsInToString() {
    Signer signer =
        new Signer(new Credentials("id", "hidden-1", "hidden-2"), "auto", Instant.EPOCH);
    Map<String, String> headers =
        signer.sign("GET", URI.create(BUCKET + "/"), Map.of(), Bytes.EMPTY);
    assertThat(headers).containsEntry("x-amz-security-token", "hidden-2");
    assertThat(headers.get("authorization")).contains(";x-amz-security-token,");
    assertThat(signer.toString()).doesNotContain("hidden");
  }
}
