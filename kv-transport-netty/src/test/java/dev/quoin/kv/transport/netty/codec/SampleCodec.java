package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.KvException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;

/** Writes and reads {@link Samples} as a client and a node would, all with the id 0x01020304. */
final class SampleCodec {
  static final int ID = 0x01020304;

  private SampleCodec() {}

  static ByteBuf write(Object sample) {
    ByteBuf buffer = Unpooled.buffer();
    if (sample instanceof Hello hello) {
      hello.write(buffer);
    } else if (sample instanceof Welcome welcome) {
      welcome.write(buffer);
    } else {
      FrameWriter out = new FrameWriter();
      out.begin(buffer, Integer.MAX_VALUE, kind(sample), flags(sample), ID);
      writeBody(out, sample);
      out.end();
    }
    return buffer;
  }

  private static int kind(Object sample) {
    if (sample instanceof Samples.Plain plain) {
      return plain.kind();
    }
    return sample instanceof Samples.RequestFrame
        ? Frame.REQUEST
        : sample instanceof Samples.ResponseFrame
            ? Frame.ANSWER
            : sample instanceof Samples.Peer ? Frame.PEER : Frame.FAILURE;
  }

  private static int flags(Object sample) {
    if (sample instanceof Samples.RequestFrame frame) {
      return RequestCodec.flags(frame.context());
    }
    return sample instanceof Samples.ResponseFrame frame && frame.last() ? Frame.LAST : 0;
  }

  private static void writeBody(FrameWriter out, Object sample) {
    if (sample instanceof Samples.RequestFrame frame) {
      int flags = RequestCodec.flags(frame.context());
      RequestCodec.write(out, frame.context(), flags, 0, frame.request());
    } else if (sample instanceof Samples.ResponseFrame frame) {
      ResponseCodec.write(out, frame.response());
    } else if (sample instanceof KvException failure) {
      ResponseCodec.writeFailure(out, failure);
    } else if (sample instanceof Samples.Peer peer) {
      out.fixedLong(peer.group());
      out.rest(peer.payload());
    } else if (sample instanceof Samples.Plain plain) {
      for (Object field : plain.fields()) {
        if (field instanceof Integer number) {
          out.varInt(number);
        } else {
          out.text((String) field);
        }
      }
    }
  }

  /** Reads a message of the same type as {@code sample}. */
  static Object readAs(Object sample, ByteBuf buffer) {
    if (sample instanceof Hello) {
      return Hello.read(buffer);
    }
    return sample instanceof Welcome ? Welcome.read(buffer) : readFrame(buffer);
  }

  /** Reads a frame of any kind. */
  static Object readFrame(ByteBuf buffer) {
    int length = buffer.readInt();
    FrameReader in = new FrameReader();
    in.begin(buffer, length);
    return switch (in.kind()) {
      case Frame.REQUEST ->
          new Samples.RequestFrame(RequestCodec.readContext(in, 0), RequestCodec.read(in));
      case Frame.ANSWER ->
          new Samples.ResponseFrame(ResponseCodec.read(in), in.flags(Frame.LAST) == Frame.LAST);
      case Frame.FAILURE -> ResponseCodec.readFailure(in);
      case Frame.PEER -> new Samples.Peer(in.fixedLong(), in.rest());
      default -> new Samples.Plain(in.kind(), fields(in));
    };
  }

  private static List<Object> fields(FrameReader in) {
    List<Object> fields = new ArrayList<>();
    if (in.kind() == Frame.CREDIT || in.kind() == Frame.GO_AWAY) {
      fields.add(in.varInt());
    }
    if (in.kind() == Frame.GO_AWAY) {
      fields.add(in.text());
    }
    in.expectEnd();
    return fields;
  }
}
