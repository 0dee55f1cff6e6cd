package dev.quoin.kv.backup.s3;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.backup.BackupTarget;
import dev.quoin.kv.spi.runtime.Platform;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Stores each file as one S3 object, written atomically by a single PUT. */
final class S3Target implements BackupTarget {
  private static final Pattern NAME = Pattern.compile("(?!\\.\\.?$)[A-Za-z0-9._-]+");

  private final Location location;
  private final CredentialSource source;
  private final Platform platform;

  /** Null once closed. Does not follow redirects, which would leak the token to another host. */
  private volatile @Nullable HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  S3Target(Location location, CredentialSource source, Platform platform) {
    this.location = location;
    this.source = source;
    this.platform = platform;
  }

  @Override
  public void write(String folder, String name, Bytes content) {
    String path = path(folder, name);
    if (content.length() > Transfer.MAX_BYTES) {
      throw KvException.notApplied(
          ErrorCode.TOO_LARGE,
          path + ": " + content.length() + " bytes (expected: at most 64 MiB)");
    }
    S3Errors failures = failures("write", path, true);
    // Buckets with Object Lock require this checksum.
    String md5 = Base64.getEncoder().encodeToString(Signer.digest("MD5", content));
    HttpResponse<byte[]> response =
        send("PUT", location.object(path), Map.of("content-md5", md5), content, failures);
    if (response.statusCode() != 200) {
      throw failures.refused(response);
    }
    // Some web servers respond with 200 to every request without storing anything.
    if (response.headers().firstValue("ETag").isEmpty()) {
      throw failures.malformed("no ETag", "the ETag of the stored object");
    }
  }

  @Override
  public @Nullable Bytes read(String folder, String name) {
    String path = path(folder, name);
    S3Errors failures = failures("read", path, false);
    HttpResponse<byte[]> response = send("GET", location.object(path), failures);
    if (response.statusCode() == 200) {
      return UnsafeBytes.wrap(response.body());
    }
    if (isMissingKey(response)) {
      return null;
    }
    throw failures.refused(response);
  }

  @Override
  public SortedMap<String, Long> list(String folder) {
    S3Errors failures = failures("list", checked("folder", folder), false);
    SortedMap<String, Long> files = new TreeMap<>();
    Set<String> tokens = new HashSet<>();
    String token = "";
    while (tokens.add(token)) {
      HttpResponse<byte[]> response = send("GET", location.listing(folder, token), failures);
      if (response.statusCode() != 200) {
        throw failures.refused(response);
      }
      Xml page = Xml.parse(response.body(), "ListBucketResult");
      if (page == null) {
        throw failures.malformed("an unknown or incomplete document", "ListBucketResult");
      }
      files.putAll(filesOf(page, location.prefix() + folder + "/", failures));
      if (!page.text("IsTruncated").equals("true")) {
        return files;
      }
      token = page.text("NextContinuationToken");
    }
    throw failures.malformed("a listing that does not advance", "a new continuation token");
  }

  private static Map<String, Long> filesOf(Xml page, String prefix, S3Errors failures) {
    Map<String, Long> files = new HashMap<>();
    for (Xml object : page.all("Contents")) {
      String key = object.text("Key");
      String size = object.text("Size");
      if (!key.startsWith(prefix) || !size.matches("[0-9]{1,18}")) {
        throw failures.malformed(
            "an invalid entry", "a size, and a key that begins with " + prefix);
      }
      String name = key.substring(prefix.length());
      // Skip objects created by other tools, such as folder markers.
      if (NAME.matcher(name).matches()) {
        files.put(name, Long.parseLong(size));
      }
    }
    return files;
  }

  @Override
  public void delete(String folder, String name) {
    String path = path(folder, name);
    S3Errors failures = failures("delete", path, true);
    HttpResponse<byte[]> response = send("DELETE", location.object(path), failures);
    if (response.statusCode() / 100 != 2 && !isMissingKey(response)) {
      throw failures.refused(response);
    }
  }

  @Override
  public void close() {
    HttpClient open = client;
    client = null;
    source.close();
    if (open != null) {
      open.close();
    }
  }

  @Override
  public String toString() {
    return location.toString();
  }

  private HttpResponse<byte[]> send(String method, URI url, S3Errors failures) {
    return send(method, url, Map.of(), Bytes.EMPTY, failures);
  }

  private HttpResponse<byte[]> send(
      String method, URI url, Map<String, String> headers, Bytes body, S3Errors failures) {
    HttpClient open = client;
    if (open == null) {
      throw KvException.notApplied(ErrorCode.CLOSED, this + " is closed");
    }
    // First, so that renewing the credentials does not count toward the transfer's timeouts.
    Credentials credentials = source.credentials();
    Transfer transfer = new Transfer(platform, failures);
    HttpRequest.Builder request =
        HttpRequest.newBuilder(url).method(method, transfer.publisher(body));
    new Signer(credentials, location.region(), Instant.ofEpochMilli(platform.clock().wallMillis()))
        .sign(method, url, headers, body)
        .forEach(request::header);
    return transfer.run(open, request.build(), () -> client == null);
  }

  private S3Errors failures(String operation, String path, boolean mutates) {
    return new S3Errors(operation + " " + location + "/" + path, location, mutates);
  }

  /** Checks for NoSuchKey, since a missing bucket or a proxy can also cause a 404. */
  private static boolean isMissingKey(HttpResponse<byte[]> response) {
    Xml error = response.statusCode() == 404 ? Xml.parse(response.body(), "Error") : null;
    return error != null && error.text("Code").equals("NoSuchKey");
  }

  private static String path(String folder, String name) {
    return checked("folder", folder) + "/" + checked("file name", name);
  }

  private static String checked(String what, String name) {
    if (!NAME.matcher(name).matches()) {
      throw S3Errors.invalid(what, name, "a name made of A-Z a-z 0-9 . _ -");
    }
    return name;
  }
}
