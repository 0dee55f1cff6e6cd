package dev.quoin.kv.transport.grpc;

import com.google.protobuf.RuntimeVersion;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.transport.grpc.v1.KvProto;

/**
 * Checks the application's protobuf before a transport uses it. grpc-protobuf depends on version 3,
 * which Maven prefers if the application declares that library before Quoin.
 */
final class ProtobufVersion {
  /** The compiler inlines these constants, so this is the version that generated the messages. */
  private static final String REQUIRED =
      RuntimeVersion.MAJOR + "." + RuntimeVersion.MINOR + "." + RuntimeVersion.PATCH;

  private ProtobufVersion() {}

  /** Throws UNSUPPORTED if the generated messages do not run on the application's protobuf. */
  static void check() {
    try {
      var _ = KvProto.getDescriptor();
    } catch (LinkageError e) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          "the gRPC transport does not run on this application's protobuf; set the version of com.google.protobuf:protobuf-java to "
              + REQUIRED,
          e);
    }
  }
}
