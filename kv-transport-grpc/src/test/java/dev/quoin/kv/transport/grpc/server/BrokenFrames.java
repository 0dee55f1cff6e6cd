package dev.quoin.kv.transport.grpc.server;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.quoin.kv.transport.grpc.mapping.RpcMethod;
import dev.quoin.kv.transport.grpc.mapping.RpcMethods;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Generates the bytes of one HTTP/2 connection from a seed, with malformed messages, frames and
 * headers. Only the last frame may cause a connection error, so the server processes all of them.
 */
final class BrokenFrames {
  private static final int RST_STREAM = 3;
  private static final int CONTINUATION = 9;
  private static final int PRIORITY = 2;
  private static final int FIRST_UNKNOWN_TYPE = 0x10;
  private static final int PADDED = 8;
  private static final int MAX_NOISE_BYTES = 200;

  private static final List<byte[]> REQUESTS = new ArrayList<>();
  private static final List<byte[]> HEADERS = new ArrayList<>();

  static {
    for (RpcMethod<?, ?, ?> rpc : RpcMethods.ALL) {
      HEADERS.add(Http2Bytes.headers("/" + rpc.method().getFullMethodName()));
      Message empty = rpc.method().parseRequest(InputStream.nullInputStream());
      REQUESTS.add(filled(empty, 3).toByteArray());
    }
  }

  private final SplittableRandom random;
  private final Http2Bytes bytes = new Http2Bytes();
  private int stream = -1;

  BrokenFrames(long seed) {
    random = new SplittableRandom(seed);
  }

  /** Returns a message with every field set. */
  private static Message filled(Message empty, int depth) {
    Message.Builder all = empty.toBuilder();
    for (FieldDescriptor field : empty.getDescriptorForType().getFields()) {
      Object value =
          switch (field.getJavaType()) {
            case INT -> 7;
            case LONG -> 7L;
            case BOOLEAN -> true;
            case STRING -> "default";
            case BYTE_STRING -> ByteString.copyFromUtf8("key");
            case ENUM -> field.getEnumType().getValues().get(0);
            case MESSAGE ->
                depth == 0 ? null : filled(all.newBuilderForField(field).build(), depth - 1);
            case FLOAT, DOUBLE -> null;
          };
      if (value != null && field.isRepeated()) {
        all.addRepeatedField(field, value);
      } else if (value != null) {
        all.setField(field, value);
      }
    }
    return all.build();
  }

  /** Returns the connection preface, {@code frames} malformed calls and a PING. */
  byte[] calls(int frames, long ping) {
    bytes.begin();
    for (int i = 0; i < frames; i++) {
      stream += 2;
      brokenCall();
    }
    return bytes
        .frame(Http2Bytes.PING, 0, 0, new Http2Bytes().number(ping, 8).toByteArray())
        .toByteArray();
  }

  private void brokenCall() {
    int rpc = random.nextInt(HEADERS.size());
    byte[] message = brokenMessage(REQUESTS.get(rpc));
    int kind = random.nextInt(16);
    if (kind == 0) {
      bytes.frame(
          Http2Bytes.HEADERS,
          Http2Bytes.END_HEADERS | Http2Bytes.END_STREAM,
          stream,
          invalidHeaders());
      return;
    }
    bytes.frame(Http2Bytes.HEADERS, Http2Bytes.END_HEADERS, stream, HEADERS.get(rpc));
    switch (kind) {
      case 1 -> data(0, Http2Bytes.message(message, message.length + 1 + random.nextInt(99)));
      case 2 -> data(Http2Bytes.END_STREAM, Http2Bytes.message(message, random.nextInt()));
      case 3 -> data(Http2Bytes.END_STREAM, noise());
      case 4 -> data(Http2Bytes.END_STREAM, new byte[0]);
      case 5 -> bytes.frame(RST_STREAM, 0, stream, number(random.nextInt(), 4));
      case 6 -> bytes.frame(Http2Bytes.WINDOW_UPDATE, 0, stream, number(0, 4));
      case 7 -> {
        int type = FIRST_UNKNOWN_TYPE + random.nextInt(200);
        bytes.frame(type, random.nextInt(256), stream, noise());
        data(Http2Bytes.END_STREAM, Http2Bytes.message(message, message.length));
      }
      case 8 -> {
        byte[] padded = new Http2Bytes().number(9, 1).raw(noise()).raw(new byte[9]).toByteArray();
        data(PADDED | Http2Bytes.END_STREAM, padded);
      }
      case 9 -> {
        byte[] two = Http2Bytes.message(message, message.length);
        data(0, two);
        data(Http2Bytes.END_STREAM, two);
      }
      default -> data(Http2Bytes.END_STREAM, Http2Bytes.message(message, message.length));
    }
  }

  private void data(int flags, byte[] payload) {
    bytes.frame(Http2Bytes.DATA, flags, stream, payload);
  }

  private static byte[] number(long value, int length) {
    return new Http2Bytes().number(value, length).toByteArray();
  }

  private byte[] invalidHeaders() {
    String[] names = {
      ":method", ":scheme", ":path", "content-type", "te", "grpc-timeout", "grpc-encoding", "x-bin"
    };
    String[] values = {
      "", "POST", "GET", "/", "//", "/quoin.kv.v1.Kv/Get", "gzip", "1", "-1S", "="
    };
    List<String> all = new ArrayList<>(List.of(":method", "POST", ":scheme", "http"));
    all.addAll(List.of(":path", values[random.nextInt(values.length)]));
    for (int i = random.nextInt(4); i > 0; i--) {
      all.add(names[3 + random.nextInt(names.length - 3)]);
      all.add(values[random.nextInt(values.length)]);
    }
    return Http2Bytes.headers(all.toArray(String[]::new));
  }

  private byte[] noise() {
    byte[] noise = new byte[random.nextInt(MAX_NOISE_BYTES)];
    random.nextBytes(noise);
    return noise;
  }

  /** Changes a few bytes and may truncate the message. */
  private byte[] brokenMessage(byte[] whole) {
    if (whole.length == 0 || random.nextInt(8) == 0) {
      return noise();
    }
    int length = random.nextBoolean() ? whole.length : random.nextInt(whole.length);
    byte[] broken = Arrays.copyOf(whole, length);
    for (int changes = 1 + random.nextInt(4); changes > 0 && length > 0; changes--) {
      broken[random.nextInt(length)] = (byte) random.nextInt();
    }
    return broken;
  }

  /** Returns a frame after which the server may close the connection. */
  byte[] last() {
    Http2Bytes last = new Http2Bytes();
    int on = random.nextBoolean() ? stream + 2 : random.nextInt(stream + 4);
    switch (random.nextInt(6)) {
      case 0 -> last.raw(noise());
      case 1 ->
          last.frame(Http2Bytes.HEADERS, random.nextInt(256), on, noise())
              .frame(CONTINUATION, random.nextInt(256), on, noise());
      case 2 -> last.frame(PRIORITY, 0, on, noise());
      case 3 -> last.frame(Http2Bytes.SETTINGS, random.nextInt(2), 0, noise());
      case 4 -> last.frame(Http2Bytes.WINDOW_UPDATE, 0, 0, number(random.nextInt(), 4));
      default -> last.frame(random.nextInt(12), random.nextInt(256), random.nextInt(), noise());
    }
    return last.toByteArray();
  }
}
