package dev.quoin.kv.backup.s3;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.internal.text.PercentEncoding;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The bucket, key prefix and endpoint of a target.
 *
 * @param prefix the prefix of all object keys; either empty or ending in a slash
 * @param region the region that requests are signed for
 * @param base the URL of the bucket, without a default port or a trailing slash
 */
record Location(String bucket, String prefix, String region, URI base) {
  private static final Pattern FORM =
      Pattern.compile("(?i:s3)://([a-z0-9][a-z0-9._-]{1,61}[a-z0-9])(?:/([^\\p{Cntrl}?#]*?)/?)?");

  static Location parse(String text, Environment environment) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      throw S3Errors.invalid(
          "backup location",
          redacted(text),
          "s3://bucket or s3://bucket/prefix, with a bucket name of 3 to 63 lower-case letters,"
              + " digits, dots and hyphens");
    }
    String bucket = parts.group(1);
    String path = Objects.requireNonNullElse(parts.group(2), "");
    // Servers and proxies disagree on whether to normalize such paths.
    if (!path.isEmpty()
        && Stream.of(path.split("/", -1)).anyMatch(Set.of("", ".", "..")::contains)) {
      throw S3Errors.invalid("backup location", text, "a prefix without empty, . or .. segments");
    }
    String region = region(environment);
    return new Location(
        bucket, path.isEmpty() ? "" : path + "/", region, base(bucket, region, environment));
  }

  private static String region(Environment environment) {
    String variable = environment.choose("AWS_REGION", "AWS_DEFAULT_REGION");
    String region = environment.get(variable);
    if (region.isEmpty()) {
      return "us-east-1";
    }
    if (!region.matches("[A-Za-z0-9]+(-[A-Za-z0-9]+)*")) {
      throw S3Errors.invalid(variable, region, "a region such as eu-central-1");
    }
    return region;
  }

  private static URI base(String bucket, String region, Environment environment) {
    String variable = environment.choose("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL");
    String endpoint = environment.get(variable);
    if (endpoint.isEmpty()) {
      String host = "s3." + region + "." + domain(region);
      // Amazon's wildcard certificate does not cover bucket names with dots.
      return URI.create(
          "https://" + (bucket.matches("[a-z0-9-]+") ? bucket + "." + host : host + "/" + bucket));
    }
    URI url = url(endpoint);
    if (url == null) {
      throw S3Errors.invalid(
          variable, redacted(endpoint), "https://host[:port] or http://host[:port]");
    }
    // The HTTP client omits a default port from the Host header, which is signed.
    boolean defaultPort =
        url.getPort() < 0 || url.getPort() == (url.getScheme().equals("https") ? 443 : 80);
    return URI.create(
        "%s://%s%s%s/%s"
            .formatted(
                url.getScheme(),
                url.getHost(),
                defaultPort ? "" : ":" + url.getPort(),
                url.getRawPath().replaceFirst("/+$", ""),
                bucket));
  }

  /** Returns the domain of the AWS partition that a region belongs to. */
  private static String domain(String region) {
    if (region.startsWith("eusc-")) {
      return "amazonaws.eu";
    }
    return region.startsWith("cn-") ? "amazonaws.com.cn" : "amazonaws.com";
  }

  private static @Nullable URI url(String endpoint) {
    try {
      URI url = new URI(endpoint);
      return endpoint.matches("https?://[^@?#]+") && url.getHost() != null && url.getPort() <= 65535
          ? url
          : null;
    } catch (URISyntaxException e) {
      return null;
    }
  }

  /** Masks credentials in a URL, where users of other tools may have put them. */
  private static String redacted(String url) {
    return url.replaceFirst("^(\\w+://)?.*@", "$1***@").replaceFirst("\\?.*", "?***");
  }

  URI object(String path) {
    return URI.create(base + "/" + encode(prefix + path).replace("%2F", "/"));
  }

  /** Returns the URL of one page of a folder listing. The token is empty for the first page. */
  URI listing(String folder, String token) {
    // Parameters are in alphabetical order, as the signature requires.
    return URI.create(
        base
            + (base.getRawPath().isEmpty() ? "/?" : "?")
            + (token.isEmpty() ? "" : "continuation-token=" + encode(token) + "&")
            + "delimiter=%2F&list-type=2&prefix="
            + encode(prefix + folder + "/"));
  }

  private static String encode(String text) {
    return PercentEncoding.encode(Bytes.utf8(text));
  }

  @Override
  public String toString() {
    return ("s3://" + bucket + "/" + prefix).replaceFirst("/$", "");
  }
}
