/** Provides backup targets for {@code s3://} locations. */
@SuppressWarnings("module") // The digit is part of the name S3, not a version.
module dev.quoin.kv.backup.s3 {
  requires dev.quoin.kv.spi;
  requires dev.quoin.kv.internal;
  requires java.net.http;
  requires java.xml;
  requires static software.amazon.awssdk.auth;

  provides dev.quoin.kv.spi.backup.BackupTargetFactory with
      dev.quoin.kv.backup.s3.S3TargetFactory;
}
