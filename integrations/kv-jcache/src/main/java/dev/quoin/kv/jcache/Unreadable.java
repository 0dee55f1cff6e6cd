package dev.quoin.kv.jcache;

import dev.quoin.kv.Bytes;
import java.io.ObjectStreamConstants;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** A stored value that counts as absent, in earlier releases too. */
final class Unreadable {
  /** A serialization stream that names a class which does not exist. */
  static final Bytes VALUE = streamOfClass("dev.quoin.kv.jcache.UnreadableEntry");

  private Unreadable() {}

  private static Bytes streamOfClass(String className) {
    byte[] name = className.getBytes(StandardCharsets.US_ASCII);
    return Bytes.copyOf(
        ByteBuffer.allocate(21 + name.length)
            .putShort(ObjectStreamConstants.STREAM_MAGIC)
            .putShort(ObjectStreamConstants.STREAM_VERSION)
            .put(ObjectStreamConstants.TC_CLASS)
            .put(ObjectStreamConstants.TC_CLASSDESC)
            .putShort((short) name.length)
            .put(name)
            .putLong(0) // serialVersionUID
            .put(ObjectStreamConstants.SC_SERIALIZABLE)
            .putShort((short) 0) // number of fields
            .put(ObjectStreamConstants.TC_ENDBLOCKDATA)
            .put(ObjectStreamConstants.TC_NULL) // superclass
            .array());
  }
}
