package dev.quoin.kv.transport.grpc.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.spi.transport.Endpoint;
import io.grpc.netty.shaded.io.netty.channel.unix.Errors.NativeIoException;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.NetworkInterface;

/**
 * Maps a failure to bind a port to an error code. It does not parse the operating system's message,
 * which is localized.
 */
final class BindFailure {
  /** A Linux errno value. The native transport is used only on Linux. */
  private static final int ADDRESS_IN_USE = 98;

  private static final int ADDRESS_NOT_AVAILABLE = 99;

  private BindFailure() {}

  static ErrorCode codeOf(Throwable reason, Endpoint endpoint) {
    if (reason instanceof NativeIoException known) {
      return switch (Math.abs(known.expectedErr())) {
        case ADDRESS_IN_USE -> ErrorCode.IN_USE;
        case ADDRESS_NOT_AVAILABLE -> ErrorCode.INVALID_ARGUMENT;
        default -> ErrorCode.IO_ERROR;
      };
    }
    if (reason instanceof BindException) {
      return isLocalAddress(endpoint) ? ErrorCode.IN_USE : ErrorCode.INVALID_ARGUMENT;
    }
    return ErrorCode.IO_ERROR;
  }

  private static boolean isLocalAddress(Endpoint endpoint) {
    try {
      InetAddress address = InetAddress.getByName(endpoint.host());
      return address.isAnyLocalAddress() || NetworkInterface.getByInetAddress(address) != null;
    } catch (IOException e) {
      return false;
    }
  }
}
