package dev.quoin.kv.backup.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Signs S3 requests with AWS Signature Version 4, hashing the payload as a single chunk. */
record Signer(Credentials credentials, String region, Instant now) {
  private static final String ALGORITHM = "AWS4-HMAC-SHA256";
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  /**
   * Returns all headers to send except Host, which the HTTP client adds.
   *
   * @param url the URL in canonical form: escaped, and with sorted query parameters
   * @param extra additional headers, with lower-case names
   */
  Map<String, String> sign(String method, URI url, Map<String, String> extra, Bytes body) {
    String time = TIME.format(now);
    String payload = sha256(body);
    SortedMap<String, String> headers = new TreeMap<>(extra);
    headers.put("host", url.getRawAuthority());
    headers.put("x-amz-content-sha256", payload);
    headers.put("x-amz-date", time);
    if (!credentials.token().isEmpty()) {
      headers.put("x-amz-security-token", credentials.token());
    }
    String names = String.join(";", headers.keySet());
    StringBuilder lines = new StringBuilder();
    headers.forEach((name, value) -> lines.append(name).append(':').append(value).append('\n'));
    String query = Objects.requireNonNullElse(url.getRawQuery(), "");
    String request = String.join("\n", method, url.getRawPath(), query, lines, names, payload);

    List<String> parts = List.of(time.substring(0, 8), region, "s3", "aws4_request");
    byte[] key = ("AWS4" + credentials.secret()).getBytes(UTF_8);
    for (String part : parts) {
      key = hmac(key, part);
    }
    String scope = String.join("/", parts);
    byte[] signature =
        hmac(key, String.join("\n", ALGORITHM, time, scope, sha256(Bytes.utf8(request))));
    headers.remove("host");
    headers.put(
        "authorization",
        "%s Credential=%s/%s, SignedHeaders=%s, Signature=%s"
            .formatted(
                ALGORITHM, credentials.id(), scope, names, HexFormat.of().formatHex(signature)));
    return headers;
  }

  static byte[] digest(String algorithm, Bytes content) {
    try {
      MessageDigest digest = MessageDigest.getInstance(algorithm);
      digest.update(content.asByteBuffer());
      return digest.digest();
    } catch (GeneralSecurityException e) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED, "this JVM does not support " + algorithm, e);
    }
  }

  private static String sha256(Bytes content) {
    return HexFormat.of().formatHex(digest("SHA-256", content));
  }

  private static byte[] hmac(byte[] key, String text) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key, "HmacSHA256"));
      return mac.doFinal(text.getBytes(UTF_8));
    } catch (GeneralSecurityException e) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED, "this JVM does not support HmacSHA256", e);
    }
  }
}
