package dev.quoin.kv.backup.s3;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;

/**
 * Credentials from the AWS SDK's default provider chain, which caches temporary credentials and
 * renews them before they expire. This is the only class that needs the optional SDK.
 */
final class SdkCredentials implements CredentialSource {
  // Not the SDK's shared instance, because closing that would affect the application.
  private final DefaultCredentialsProvider provider = DefaultCredentialsProvider.builder().build();

  @Override
  public Credentials credentials() {
    AwsCredentials found;
    try {
      found = provider.resolveCredentials();
    } catch (RuntimeException e) {
      // The chain reports an outage and a wrong setup alike, so let the caller retry both.
      throw KvException.notApplied(
          ErrorCode.IO_ERROR,
          "the AWS SDK found no credentials for S3; check the role of the service account or"
              + " machine: "
              + e.getMessage(),
          e);
    }
    return new Credentials(
        found.accessKeyId(),
        found.secretAccessKey(),
        found instanceof AwsSessionCredentials session ? session.sessionToken() : "");
  }

  @Override
  public void close() {
    provider.close();
  }
}
