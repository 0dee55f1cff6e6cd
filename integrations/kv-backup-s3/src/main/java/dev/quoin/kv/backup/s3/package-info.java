/**
 * Stores backups in a bucket of Amazon S3 or a compatible server. Depends on kv-spi, kv-internal,
 * the JDK's HTTP client and, optionally, the AWS SDK's credential providers. Start at {@link
 * dev.quoin.kv.backup.s3.S3TargetFactory}.
 */
@NullMarked
package dev.quoin.kv.backup.s3;

import org.jspecify.annotations.NullMarked;
