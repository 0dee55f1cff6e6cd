package dev.quoin.kv.backup.s3;

import dev.quoin.kv.spi.backup.BackupTarget;
import dev.quoin.kv.spi.backup.BackupTargetFactory;
import dev.quoin.kv.spi.runtime.Platform;
import java.util.Map;

/**
 * Opens backup targets of the form {@code s3://bucket/prefix}. Credentials, region and endpoint
 * come only from the standard {@code AWS_…} environment variables, which {@code
 * docs/guides/backup-s3.md} lists.
 */
public final class S3TargetFactory implements BackupTargetFactory {
  @Override
  public String scheme() {
    return "s3";
  }

  @Override
  public BackupTarget open(String location, Map<String, String> environment, Platform platform) {
    Environment variables = new Environment(environment, platform.files());
    Location parsed = Location.parse(location, variables);
    variables.checkCredentials();
    return new S3Target(parsed, variables, platform.clock());
  }
}
