package dev.quoin.kv.backup.s3;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.backup.BackupTarget;
import dev.quoin.kv.spi.backup.BackupTargetFactory;
import dev.quoin.kv.spi.runtime.Platform;
import java.util.Map;

/**
 * Opens backup targets of the form {@code s3://bucket/prefix}. Credentials, region and endpoint
 * come from the standard {@code AWS_…} environment variables, which {@code docs/guides/backup.md}
 * lists. With {@code KV_S3_CREDENTIALS=sdk}, the credentials come from the AWS SDK instead, which
 * reads the process's own environment and system properties.
 *
 * <p>To use the SDK, an application adds the runtime dependencies {@code sts} and {@code
 * url-connection-client} of the group {@code software.amazon.awssdk}, in version 2.61.10. On the
 * module path, it also needs {@code --add-modules ALL-MODULE-PATH}. Exclude {@code
 * netty-nio-client} and {@code apache5-client} from {@code sts}, to keep out a second Netty and an
 * unused HTTP client.
 *
 * <p>Each file is one object of at most 64 MiB. It is uploaded in a single request with its
 * checksums, so an interrupted upload leaves nothing behind. Backups retry these failures:
 *
 * <ul>
 *   <li>{@code UNAVAILABLE}: no connection, a broken connection or a server error.
 *   <li>{@code DEADLINE_EXCEEDED}: no progress for 30 seconds, or no result after 10 minutes.
 *   <li>{@code OVERLOADED}: the server throttles requests.
 *   <li>{@code NO_SPACE}: the storage is full, or a quota is exceeded.
 *   <li>{@code IO_ERROR}: a checksum mismatch, a malformed response, a credentials file that has
 *       become unreadable, or no credentials from the SDK.
 * </ul>
 *
 * <p>They do not retry these:
 *
 * <ul>
 *   <li>{@code UNAUTHENTICATED}: wrong or expired credentials, or a wrong clock.
 *   <li>{@code FORBIDDEN}: a missing permission, or an object in archive storage.
 *   <li>{@code NOT_FOUND}: the bucket does not exist.
 *   <li>{@code TOO_LARGE}: the server or a proxy rejects the size of a request.
 *   <li>{@code INVALID_ARGUMENT}: a wrong region or endpoint, or an untrusted certificate.
 * </ul>
 */
public final class S3TargetFactory implements BackupTargetFactory {
  private static final String SOURCE = "KV_S3_CREDENTIALS";

  @Override
  public String scheme() {
    return "s3";
  }

  @Override
  public BackupTarget open(String location, Map<String, String> environment, Platform platform) {
    Environment variables = new Environment(environment, platform.files());
    Location parsed = Location.parse(location, variables);
    return new S3Target(parsed, source(variables), platform);
  }

  /** Uses the SDK only on request, because it may pick up any identity that the machine has. */
  private static CredentialSource source(Environment variables) {
    String kind = variables.get(SOURCE);
    if (kind.equalsIgnoreCase("sdk")) {
      return sdk();
    }
    if (!kind.isEmpty()) {
      throw S3Errors.invalid(SOURCE, kind, "sdk, or no value to use AWS_ACCESS_KEY_ID");
    }
    variables.checkCredentials();
    return variables;
  }

  private static CredentialSource sdk() {
    try {
      return new SdkCredentials();
    } catch (NoClassDefFoundError e) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          SOURCE
              + " is sdk, but the AWS SDK is not installed; unpack quoin-aws-VERSION.tar.gz over the"
              + " distribution, or add software.amazon.awssdk:sts to your application",
          e);
    }
  }
}
